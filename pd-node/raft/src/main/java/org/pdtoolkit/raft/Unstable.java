package org.pdtoolkit.raft;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.raft.invariant.Invariant;

/**
 * The entries and snapshot that are not durable yet. They take precedence over the storage where
 * both have the same index.
 *
 * <p>Invariant: {@code offset <= offsetInProgress <= offset + count}. Entries below {@code
 * offsetInProgress} are being written.
 */
final class Unstable {
    private final Consumer<RaftEvent> events;

    /** The received snapshot that is not durable yet, or {@link Snapshot#EMPTY}. */
    private Snapshot snapshot = Snapshot.EMPTY;

    private boolean snapshotInProgress;

    /**
     * Holds the unstable entries. The {@code count} entries start at array position {@code head},
     * and the first has log index {@code offset}.
     */
    private Entry[] buffer = new Entry[16];

    private int head;
    private int count;
    private long offset;
    private long offsetInProgress;

    Unstable(long offset, Consumer<RaftEvent> events) {
        this.offset = offset;
        this.offsetInProgress = offset;
        this.events = events;
    }

    long offset() {
        return offset;
    }

    long offsetInProgress() {
        return offsetInProgress;
    }

    int count() {
        return count;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    boolean hasSnapshot() {
        return !snapshot.isEmpty();
    }

    /**
     * Returns the snapshot unless it is already being written, otherwise {@link Snapshot#EMPTY}.
     */
    Snapshot nextSnapshot() {
        return snapshotInProgress ? Snapshot.EMPTY : snapshot;
    }

    boolean hasNextEntries() {
        return offsetInProgress < offset + count;
    }

    /** Returns the entries that are not being written yet. */
    List<Entry> nextEntries() {
        return hasNextEntries() ? slice(offsetInProgress, offset + count) : List.of();
    }

    /**
     * Returns the term at {@code index}, or {@link RaftLog#UNKNOWN_TERM} if it is not in this part
     * of the log.
     */
    long term(long index) {
        if (index < offset) {
            return hasSnapshot() && snapshot.index() == index
                    ? snapshot.term()
                    : RaftLog.UNKNOWN_TERM;
        }
        return index < offset + count ? at(index).term() : RaftLog.UNKNOWN_TERM;
    }

    List<Entry> slice(long from, long until) {
        Invariant.check(
                from >= offset && from <= until && until <= offset + count,
                "range [%d, %d) is outside of the unstable entries, which start at index %d",
                from,
                until,
                offset);
        int begin = head + (int) (from - offset);
        return List.of(Arrays.copyOfRange(buffer, begin, begin + (int) (until - from)));
    }

    /** Marks all unstable entries and the snapshot as being written. */
    void acceptInProgress() {
        offsetInProgress = offset + count;
        snapshotInProgress = hasSnapshot();
    }

    /** Marks the entries up to (term, index) as durable, unless they have been replaced. */
    void stableTo(long term, long index) {
        long known = term(index);
        if (known == RaftLog.UNKNOWN_TERM) {
            ignored("index " + index + " missing from unstable log");
        } else if (index < offset) {
            ignored("index " + index + " matched unstable snapshot");
        } else if (known != term) {
            ignored(
                    Formats.format(
                            "(index,term)=(%d,%d) mismatched with entry at (%d,%d) in unstable log",
                            index, term, index, known));
        } else {
            int dropped = (int) (index + 1 - offset);
            Arrays.fill(buffer, head, head + dropped, null);
            head += dropped;
            count -= dropped;
            offset = index + 1;
            offsetInProgress = Math.max(offsetInProgress, offset);
            if (count == 0) {
                head = 0;
            }
        }
    }

    private void ignored(String entry) {
        events.accept(new RaftEvent.StableIgnored(entry));
    }

    /** Marks the snapshot at {@code index} as durable, unless it has been replaced. */
    void stableSnapshotTo(long index) {
        if (hasSnapshot() && snapshot.index() == index) {
            snapshot = Snapshot.EMPTY;
            snapshotInProgress = false;
        }
    }

    void restore(Snapshot newSnapshot) {
        snapshot = newSnapshot;
        snapshotInProgress = false;
        clear();
        offset = newSnapshot.index() + 1;
        offsetInProgress = offset;
    }

    /** Appends {@code entries}, replacing those that they overlap. */
    void append(List<Entry> entries) {
        long from = entries.get(0).index();
        if (from < offset + count) {
            if (from <= offset) {
                events.accept(new RaftEvent.UnstableReplaced(true, from));
                clear();
            } else {
                events.accept(new RaftEvent.UnstableReplaced(false, from));
                int kept = (int) (from - offset);
                Arrays.fill(buffer, head + kept, head + count, null);
                count = kept;
            }
        }
        offset = Math.min(offset, from);
        offsetInProgress = Math.min(offsetInProgress, from);
        Invariant.check(
                from == offset + count,
                "gap in the log: appending entry %d, expected %d",
                from,
                offset + count);
        reserve(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            buffer[head + count++] = entries.get(i);
        }
    }

    private void reserve(int more) {
        if (head + count + more <= buffer.length) {
            return;
        }
        // Reuse the buffer if at most half of it is needed, which keeps the amortized cost
        // constant.
        boolean roomy = 2L * (count + more) <= buffer.length;
        Entry[] target =
                roomy ? buffer : new Entry[Math.max(2 * buffer.length, 2 * (count + more))];
        System.arraycopy(buffer, head, target, 0, count);
        if (roomy) {
            Arrays.fill(buffer, Math.max(head, count), head + count, null);
        }
        buffer = target;
        head = 0;
    }

    private void clear() {
        Arrays.fill(buffer, head, head + count, null);
        head = 0;
        count = 0;
    }

    private Entry at(long index) {
        return buffer[head + (int) (index - offset)];
    }
}
