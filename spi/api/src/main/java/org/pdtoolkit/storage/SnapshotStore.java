package org.pdtoolkit.storage;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Stores Raft snapshots, like etcd's snap directory (Raft §7). Each snapshot is written as a
 * stream, checksummed, and published atomically.
 *
 * <p>Thread-safe, but only one writer may be open at a time.
 */
public interface SnapshotStore {
    /**
     * Identifies a snapshot.
     *
     * @param index index of the last log entry that the snapshot includes
     * @param term term of that entry
     * @param bytes size of the content
     */
    record SnapshotId(long index, long term, long bytes) {}

    /**
     * A snapshot that is being written. Closing the writer without calling {@link #publish}
     * discards the snapshot.
     *
     * <p>Not thread-safe.
     */
    abstract class Writer implements AutoCloseable {
        /**
         * Returns the stream to write the content to. The stream uses bounded memory and need not
         * be closed. If it throws an {@link java.io.IOException}, the snapshot must be discarded.
         */
        public abstract OutputStream stream();

        /**
         * Atomically makes the snapshot durable and visible, replacing any snapshot with the same
         * index.
         *
         * <p>SNP-01: the content survives a crash after this method returns.
         *
         * <p>SNP-02: a snapshot is never visible before it is published.
         *
         * @throws IllegalStateException if the writer is already published or closed
         * @throws StorageException.Full if the disk is full; the snapshot is not published and must
         *     be discarded
         * @throws StorageException.Failed on an I/O error
         */
        public abstract SnapshotId publish();

        /** Discards the snapshot unless it was published. Idempotent. */
        @Override
        public abstract void close();
    }

    /** Returns the published snapshot with the highest index, if any. See rule SNP-02. */
    Optional<SnapshotId> latest();

    /**
     * Starts writing a snapshot that covers the log up to {@code (index, term)}.
     *
     * @throws IllegalStateException if another snapshot is being written
     * @throws StorageException.Full if the disk is full
     * @throws StorageException.Failed on an I/O error
     */
    Writer create(long index, long term);

    /**
     * Opens the content of a published snapshot. The stream uses bounded memory. Both this method
     * and the stream can throw {@link StorageException.Corrupt} and {@link
     * StorageException.Failed}.
     *
     * <p>SNP-03: reading a corrupt snapshot fails before any wrong byte is returned.
     *
     * @throws IllegalArgumentException if the snapshot does not exist
     */
    InputStream read(SnapshotId id);

    /**
     * Deletes all but the newest {@code count} snapshots, oldest first.
     *
     * <p>SNP-04: deleted snapshots do not reappear after a crash.
     *
     * @throws StorageException.Failed on an I/O error
     */
    void retain(int count);
}
