package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file operations that this backend uses. A crash may lose or tear any write that has not been
 * synced.
 *
 * <p>Thread safety depends on the underlying file system. Each {@link Handle} must be used by one
 * thread at a time.
 */
interface FileSystemOps {
    /**
     * A write failed because the disk is full. An unknown part of the data may have been written.
     */
    final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        NoSpaceException(Throwable cause) {
            super("no space left on device", cause);
        }
    }

    /** An open file with positional reads and writes. */
    interface Handle extends AutoCloseable {
        /**
         * Fills {@code target} starting at file offset {@code position} and returns the number of
         * bytes read. A short read happens only at the end of the file.
         */
        int read(ByteBuffer target, long position) throws IOException;

        /** Writes all remaining bytes. */
        void write(ByteBuffer source, long position) throws IOException;

        long size() throws IOException;

        void truncate(long size) throws IOException;

        /** Blocks until the content and size are on stable storage (fdatasync). */
        void force() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Durably creates the directory and its parents, accessible only to the owner. */
    void createDirectories(Path directory) throws IOException;

    /** Returns the sorted names of the files in the directory. */
    List<String> list(Path directory) throws IOException;

    /** Creates or truncates a file and opens it for reading and writing. */
    Handle create(Path file) throws IOException;

    Handle open(Path file) throws IOException;

    Handle openForRead(Path file) throws IOException;

    /** Atomically renames {@code from} to {@code to}, replacing any existing file. */
    void rename(Path from, Path to) throws IOException;

    /** Deletes the file if it exists. */
    void delete(Path file) throws IOException;

    /** Makes creations, renames and deletions in the directory durable. */
    void syncDirectory(Path directory) throws IOException;
}
