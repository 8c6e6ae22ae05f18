package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.raft.RaftStorageException.Kind;
import org.pdtoolkit.raft.invariant.Invariant;

/**
 * An in-memory {@link RaftStorage}. It is the reference implementation and can serve as the cache
 * of a durable one. Not thread-safe.
 */
public final class MemoryStorage implements RaftStorage {
    private HardState hardState = HardState.EMPTY;
    private Snapshot snapshot = Snapshot.EMPTY;

    /** Index and term of the last compacted entry, initially 0. */
    private long baseIndex;

    private long baseTerm;

    /**
     * The entries after the compacted index. Invariant: {@code entries.get(i).index() == baseIndex
     * + 1 + i}.
     */
    private List<Entry> entries = new ArrayList<>();

    @Override
    public InitialState initialState() {
        return new InitialState(hardState, snapshot.confState());
    }

    public HardState hardState() {
        return hardState;
    }

    public void setHardState(HardState newHardState) {
        hardState = newHardState;
    }

    @Override
    public long firstIndex() {
        return baseIndex + 1;
    }

    @Override
    public long lastIndex() {
        return baseIndex + entries.size();
    }

    @Override
    public long term(long index) {
        if (index < baseIndex) {
            throw new RaftStorageException(Kind.COMPACTED);
        }
        if (index > lastIndex()) {
            throw new RaftStorageException(Kind.UNAVAILABLE);
        }
        return index == baseIndex ? baseTerm : entries.get(position(index)).term();
    }

    @Override
    public List<Entry> entries(long from, long until, long bytesMax) {
        if (from <= baseIndex) {
            throw new RaftStorageException(Kind.COMPACTED);
        }
        Invariant.check(
                until <= lastIndex() + 1,
                "requested entries end at index %d (exclusive), beyond the last log index %d",
                until,
                lastIndex());
        if (entries.isEmpty()) {
            throw new RaftStorageException(Kind.UNAVAILABLE);
        }
        List<Entry> range = entries.subList(position(from), position(until));
        long size = 0;
        for (int i = 0; i < range.size(); i++) {
            size += range.get(i).encodedSize();
            if (size > bytesMax && i > 0) {
                return List.copyOf(range.subList(0, i));
            }
        }
        return List.copyOf(range);
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    /**
     * Appends entries, replacing the suffix that they overlap. Entries at or below the compacted
     * index are ignored. A gap is fatal.
     */
    public void append(List<Entry> appended) {
        if (appended.isEmpty()) {
            return;
        }
        long last = appended.get(0).index() + appended.size() - 1;
        if (last <= baseIndex) {
            return;
        }
        int known = (int) Math.max(0, firstIndex() - appended.get(0).index());
        List<Entry> news = appended.subList(known, appended.size());
        long first = news.get(0).index();
        Invariant.check(
                first <= lastIndex() + 1,
                "gap in the log: appending entry %d after last index %d",
                first,
                lastIndex());
        entries.subList(position(first), entries.size()).clear();
        entries.addAll(news);
    }

    /**
     * Discards all entries up to {@code index}. Throws COMPACTED if they are already discarded. An
     * index beyond the end of the log is fatal.
     */
    public void compact(long index) {
        if (index <= baseIndex) {
            throw new RaftStorageException(Kind.COMPACTED);
        }
        Invariant.check(
                index <= lastIndex(),
                "cannot compact to index %d: the last log index is %d",
                index,
                lastIndex());
        baseTerm = term(index);
        entries = new ArrayList<>(entries.subList(position(index) + 1, entries.size()));
        baseIndex = index;
    }

    /**
     * Replaces the log with a snapshot. Throws SNAPSHOT_OUT_OF_DATE unless the snapshot is newer.
     */
    public void applySnapshot(Snapshot newSnapshot) {
        if (!snapshot.isEmpty() && snapshot.index() >= newSnapshot.index()) {
            throw new RaftStorageException(Kind.SNAPSHOT_OUT_OF_DATE);
        }
        snapshot = newSnapshot;
        baseIndex = newSnapshot.index();
        baseTerm = newSnapshot.term();
        entries = new ArrayList<>();
    }

    /**
     * Stores {@code data} as the snapshot at {@code index}, without changing the log.
     *
     * @param confState null to keep the configuration of the previous snapshot
     */
    public Snapshot createSnapshot(long index, ConfState confState, byte[] data) {
        if (index <= snapshot.index()) {
            throw new RaftStorageException(Kind.SNAPSHOT_OUT_OF_DATE);
        }
        Invariant.check(
                index <= lastIndex(),
                "cannot create a snapshot at index %d: the last log index is %d",
                index,
                lastIndex());
        ConfState kept = confState == null ? snapshot.confState() : confState;
        snapshot = new Snapshot(index, term(index), kept, data);
        return snapshot;
    }

    private int position(long index) {
        return Math.toIntExact(index - baseIndex - 1);
    }
}
