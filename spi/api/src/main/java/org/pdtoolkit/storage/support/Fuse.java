package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.file.Path;
import org.pdtoolkit.storage.StorageException;

/**
 * Records the first I/O failure of a storage and makes all later calls fail.
 *
 * <p>After a failed fsync, the kernel may drop the dirty pages and report success for the next
 * fsync, so no later result of the storage can be trusted. Thread-safe.
 */
public final class Fuse {
    private static final String REPAIR =
            "Repair the member with 'pd-node storage repair DIR --config FILE', or restore a"
                    + " backup if the other members have no quorum";

    private static final String LOST = " while it was in use. " + REPAIR;

    private volatile String blown;
    private volatile boolean closed;

    /** Throws if an earlier call failed or the storage is closed. */
    public void check() {
        if (blown != null) {
            throw new StorageException.Failed(
                    "storage is unusable because of an earlier failure: " + blown, null);
        }
        if (closed) {
            throw new IllegalStateException("storage is closed");
        }
    }

    /** Records the failure and returns the exception to throw. */
    public StorageException fail(String action, Path file, IOException cause) {
        String message =
                FileAccess.explain(cause)
                        .map(mistake ->
                                mistake.contains(file.toString()) ? mistake : file + ": " + mistake)
                        .orElseGet(() -> ioError(action, file, cause));
        if (blown == null) {
            blown = message;
        }
        return new StorageException.Failed(message, cause);
    }

    private static String ioError(String action, Path file, IOException cause) {
        return file
                + ": "
                + action
                + " failed ("
                + cause.getMessage()
                + "); the state of the media is unknown. Stop the node, check the disk"
                + " and the kernel log, then restart or rebuild this member";
    }

    /** Returns the exception for a write that had no effect because the disk is full. */
    public static StorageException full(Path file, IOException cause) {
        return new StorageException.Full(
                file + ": no space left on device; nothing was written. Free space and retry",
                cause);
    }

    /**
     * Returns the exception for corruption that a crash cannot have caused.
     *
     * @param offset byte offset of the corruption in {@code file}
     */
    public static StorageException corrupt(Path file, long offset, String found, String expected) {
        return new StorageException.Corrupt(
                file
                        + ": damaged at offset "
                        + offset
                        + ": found "
                        + found
                        + ", expected "
                        + expected
                        + ". A crash cannot cause this damage. "
                        + REPAIR);
    }

    /** Returns the exception for corruption whose offset is unknown. */
    public static StorageException corrupt(String problem) {
        return new StorageException.Corrupt(problem + ". " + REPAIR);
    }

    /**
     * Returns the exception for a file that another program has changed while it was in use.
     *
     * @param fate what happened to the file, such as "deleted"
     */
    public static StorageException lost(Path file, String fate) {
        return new StorageException.Corrupt(file + " was " + fate + LOST);
    }

    /** Returns whether {@link #lost} has created the exception. */
    public static boolean isLoss(StorageException.Corrupt damage) {
        return damage.getMessage().endsWith(LOST);
    }

    /** Returns whether a failure has been recorded. */
    public boolean blown() {
        return blown != null;
    }

    /** Marks the storage as closed, so that {@link #check} throws from now on. */
    public void close() {
        closed = true;
    }
}
