package org.pdtoolkit.storage;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;

/**
 * The durable Raft log and its hard state.
 *
 * <p>The log holds the consecutive entries {@code firstIndex..lastIndex}. The entry before the
 * first is called the <em>base</em>; only its index and term are kept (both are 0 in a new log).
 *
 * <p>Not thread-safe: all calls must come from the same thread.
 */
public interface LogStore {
    /**
     * Returns the opaque, possibly zero-length metadata written by {@link #initialize}, or an empty
     * {@code Optional} if the log is not initialized. Corresponds to etcd's WAL metadata. See rule
     * LOG-01.
     */
    Optional<Bytes> metadata();

    /**
     * Writes the metadata that identifies this log, and blocks until it is on stable storage. The
     * metadata is opaque and may be empty.
     *
     * <p>LOG-01: the metadata survives a crash after this method returns.
     *
     * <p>LOG-02: no other write is allowed before this call.
     *
     * @throws IllegalStateException if the log is already initialized
     * @throws StorageException.Full if the disk is full; nothing was written and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error
     */
    void initialize(Bytes metadata);

    /**
     * Returns the latest durable hard state (the persistent state in figure 2 of the Raft paper),
     * or {@link HardState#EMPTY} in a new log. Served from memory. See rule LOG-03.
     */
    HardState hardState();

    /**
     * Returns the index of the first readable entry: one more than the last compacted index, or 1
     * in a new log. Served from memory. See rule LOG-06.
     */
    long firstIndex();

    /**
     * Returns the index of the last entry, or {@code firstIndex() - 1} if the log is empty. Served
     * from memory. See rule LOG-03.
     */
    long lastIndex();

    /**
     * Returns the term of the entry at {@code index}. Served from memory, because Raft calls this
     * for every message (the consistency check of Raft §5.3). See rule LOG-06.
     *
     * @throws IndexOutOfBoundsException if {@code index} is outside {@code [firstIndex - 1,
     *     lastIndex]}
     */
    long term(long index);

    /**
     * Returns the entries {@code [from, until)} in index order, like {@code Storage.Entries} in
     * etcd/raft. The result ends with the first entry that brings the total size of {@link
     * LogRecord#data} above {@code bytesMax}, so a non-empty range returns at least one entry. May
     * read the disk. See rule LOG-03.
     *
     * @throws IndexOutOfBoundsException unless {@code firstIndex <= from <= until <= lastIndex + 1}
     * @throws StorageException.Corrupt if an entry is corrupt
     * @throws StorageException.Failed on an I/O error
     */
    List<LogRecord> read(long from, long until, long bytesMax);

    /**
     * Atomically appends the entries and stores the hard state (Raft §5, etcd's WAL). Blocks until
     * both are on stable storage, with one fsync regardless of the number of entries.
     *
     * <p>An empty list writes only the hard state. That write must happen even if the state is
     * unchanged, because the node uses it to check that the disk still responds.
     *
     * <p>LOG-03: the write is durable when this method returns.
     *
     * <p>LOG-04: entries that overlap the log replace its suffix from the first overlapping index.
     *
     * <p>LOG-05: a crash keeps the whole write or none of it.
     *
     * @throws IllegalArgumentException if the entries are not consecutive, or the first index is
     *     outside {@code [firstIndex, lastIndex + 1]}
     * @throws IllegalStateException if called before {@link #initialize}
     * @throws StorageException.Full if the disk is full; nothing was written and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error; the node must stop
     */
    void append(HardState state, List<LogRecord> entries);

    /**
     * Discards the entries up to and including {@code index} (log compaction, Raft §7). May block.
     *
     * <p>LOG-06: {@link #term} still returns the term of the entry at {@code index}.
     *
     * <p>LOG-07: the disk space of discarded entries is eventually released.
     *
     * @throws IndexOutOfBoundsException unless {@code firstIndex - 1 <= index <= lastIndex}
     * @throws IllegalStateException if called before {@link #initialize}
     * @throws StorageException.Full if the disk is full; nothing changed and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error
     */
    void compact(long index);

    /**
     * Atomically discards all entries and replaces the hard state, so that the log continues after
     * a snapshot at {@code (index, term)} (Raft §7, InstallSnapshot step 7). The index may be
     * behind or ahead of the current log. Blocks until the change is on stable storage.
     *
     * <p>LOG-08: afterwards the log is empty and its base is {@code (index, term)}. A crash keeps
     * the whole change or none of it.
     *
     * @throws IllegalStateException if called before {@link #initialize}
     * @throws StorageException.Full if the disk is full; nothing changed and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error
     */
    void reset(long index, long term, HardState state);

    /**
     * Performs one step of releasing the disk space of discarded entries, writing about {@code
     * bytes} bytes. Blocks until the step is done. Changes neither the log nor what survives a
     * crash. A backend whose {@link #compact} releases the space need not implement this. See rule
     * STO-07.
     *
     * @return whether more work remains; repeated calls eventually return {@code false}
     * @throws StorageException.Full if the disk is full; the log is unaffected
     * @throws StorageException.Failed on an I/O error
     */
    default boolean reclaim(long bytes) {
        return false;
    }
}
