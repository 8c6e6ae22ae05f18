package org.pdtoolkit.storage;

/**
 * A storage failure. The subclass determines how the node must react.
 *
 * <p>The message names the file, the problem and the next step.
 */
public abstract sealed class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The disk is full. Nothing was written, and the call can be retried after space is freed. */
    public static final class Full extends StorageException {
        private static final long serialVersionUID = 1L;

        public Full(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * The data is corrupt in a way that a crash cannot cause. A backend never repairs this
     * silently.
     */
    public static final class Corrupt extends StorageException {
        private static final long serialVersionUID = 1L;

        public Corrupt(String message) {
            super(message, null);
        }
    }

    /** The data directory is locked by another open storage. */
    public static final class Locked extends StorageException {
        private static final long serialVersionUID = 1L;

        public Locked(String message) {
            super(message, null);
        }
    }

    /** The data has a format or version that this backend cannot read, or an option is invalid. */
    public static final class Incompatible extends StorageException {
        private static final long serialVersionUID = 1L;

        public Incompatible(String message) {
            super(message, null);
        }
    }

    /** A read, write or fsync failed. The state of the disk is unknown, so the node must stop. */
    public static final class Failed extends StorageException {
        private static final long serialVersionUID = 1L;

        public Failed(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
