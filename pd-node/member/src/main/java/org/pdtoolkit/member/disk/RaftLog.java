package org.pdtoolkit.member.disk;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.raft.HardState;
import org.pdtoolkit.raft.RaftStorage;
import org.pdtoolkit.raft.RaftStorageException;
import org.pdtoolkit.raft.Snapshot;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;

/**
 * Adapts the durable log to {@link RaftStorage}.
 *
 * <p>Use only on the consensus thread, except {@link #applied(AppliedState)}, which the apply
 * thread calls.
 */
public final class RaftLog implements RaftStorage {
    private static final EntryType[] TYPES = EntryType.values();

    private final LogStore store;
    private volatile AppliedState applied;
    private volatile HardState written;
    private volatile long snapshotIndex;
    private volatile Position last;

    /** The term and index of a log entry. */
    public record Position(long term, long index) {}

    /**
     * @param applied the ordered store's applied state; Raft resumes after its index
     */
    public RaftLog(LogStore store, AppliedState applied) {
        this.store = store;
        this.applied = applied;
        org.pdtoolkit.storage.HardState stored = store.hardState();
        // Raise the stored commit index to the applied index. The stored value may be stale,
        // because a change of only the commit index is not synced to disk.
        long commit = Math.max(stored.commit(), Math.min(applied.index(), store.lastIndex()));
        this.written = new HardState(stored.term(), stored.vote(), commit);
        this.last = lastOf(store);
        this.snapshotIndex = store.firstIndex() - 1;
    }

    private static Position lastOf(LogStore store) {
        return new Position(store.term(store.lastIndex()), store.lastIndex());
    }

    /** Returns the position of the last persisted entry. Thread-safe. */
    public Position last() {
        return last;
    }

    /** Returns the member that this one has voted for in its term, or 0. Thread-safe. */
    public long vote() {
        return written.vote();
    }

    /** Returns the index before the first entry of the log. Thread-safe. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    @Override
    public InitialState initialState() {
        return new InitialState(written, ConfStateCodec.decode(applied.confState()));
    }

    @Override
    public List<Entry> entries(long from, long until, long bytesMax) {
        if (from < store.firstIndex()) {
            throw new RaftStorageException(RaftStorageException.Kind.COMPACTED);
        }
        if (until > store.lastIndex() + 1) {
            throw new RaftStorageException(RaftStorageException.Kind.UNAVAILABLE);
        }
        List<LogRecord> records = store.read(from, until, bytesMax);
        List<Entry> entries = new ArrayList<>(records.size());
        long size = 0;
        for (LogRecord r : records) {
            Entry entry = new Entry(r.term(), r.index(), TYPES[r.kind()], r.data().toArray());
            // Apply the size limit again. The store counts only data bytes and may exceed the
            // limit, but Raft counts the encoded size and must stay within it.
            size += entry.encodedSize();
            if (size > bytesMax && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    @Override
    public long term(long index) {
        if (index < store.firstIndex() - 1) {
            throw new RaftStorageException(RaftStorageException.Kind.COMPACTED);
        }
        if (index > store.lastIndex()) {
            throw new RaftStorageException(RaftStorageException.Kind.UNAVAILABLE);
        }
        return store.term(index);
    }

    @Override
    public long firstIndex() {
        return store.firstIndex();
    }

    @Override
    public long lastIndex() {
        return store.lastIndex();
    }

    /**
     * Returns the metadata of a snapshot taken now. The snapshot's data is read from the key-value
     * store later, when it is sent, so the data may be newer than this metadata but never older.
     */
    @Override
    public Snapshot snapshot() {
        AppliedState state = applied;
        if (state.index() == 0) {
            throw new RaftStorageException(
                    RaftStorageException.Kind.SNAPSHOT_TEMPORARILY_UNAVAILABLE);
        }
        ConfState members = ConfStateCodec.decode(state.confState());
        return new Snapshot(state.index(), state.term(), members, new byte[0]);
    }

    /**
     * Persists the hard state and entries of a Ready.
     *
     * @param state the new hard state, or empty if unchanged
     * @param force whether to write the hard state even if there are no entries
     * @return whether the log was synced
     */
    public boolean append(HardState state, List<Entry> entries, boolean force) {
        if (!state.isEmpty()) {
            written = state;
        }
        if (entries.isEmpty() && !force) {
            return false;
        }
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (Entry e : entries) {
            records.add(
                    new LogRecord(e.term(), e.index(), e.type().ordinal(), Bytes.wrap(e.data())));
        }
        store.append(stored(), records);
        if (!entries.isEmpty()) {
            Entry newest = entries.getLast();
            last = new Position(newest.term(), newest.index());
        }
        return true;
    }

    /** Discards the log after a snapshot was installed. */
    public void reset(long index, long term, HardState state) {
        if (!state.isEmpty()) {
            written = state;
        }
        // The entries after the snapshot are not on the disk yet, so they must not count as
        // committed.
        store.reset(
                index,
                term,
                new org.pdtoolkit.storage.HardState(
                        written.term(), written.vote(), Math.min(written.commit(), index)));
        last = new Position(term, index);
        snapshotIndex = index;
    }

    /** Drops entries up to {@code index}, if there are any. */
    public void compact(long index) {
        if (index >= store.firstIndex() && index <= store.lastIndex()) {
            store.compact(index);
            snapshotIndex = store.firstIndex() - 1;
        }
    }

    /** Does one step of {@link LogStore#reclaim}, and returns whether more work remains. */
    public boolean reclaim(long bytes) {
        return store.reclaim(bytes);
    }

    /**
     * Records the index, term and configuration that the key-value store has applied. Called on the
     * apply thread.
     */
    public void applied(AppliedState state) {
        this.applied = state;
    }

    private org.pdtoolkit.storage.HardState stored() {
        return new org.pdtoolkit.storage.HardState(
                written.term(), written.vote(), written.commit());
    }
}
