package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.raft.RaftStorageException.Kind;
import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.invariant.InvariantViolation;

/**
 * The core's view of the log: the entries in storage, overlaid with the unstable entries.
 *
 * <p>Invariant: {@code applied <= applying <= committed <= lastIndex}. {@code applying} is the last
 * index given to the application, and {@code applied} is the last index that it reported as
 * applied.
 */
final class RaftLog {
    /** The value returned as the term of an entry that was compacted or does not exist. */
    static final long UNKNOWN_TERM = -1;

    private final RaftStorage storage;
    private final Unstable unstable;
    private final Consumer<RaftEvent> events;

    /** Maximum encoded size of the entries being applied. */
    private final long applyingBytesMax;

    private long committed;
    private long applying;
    private long applied;
    private long applyingBytes;

    /**
     * Whether handing out committed entries is paused, because the entries being applied have
     * reached the size limit or the limit truncated the last batch.
     */
    private boolean applyingPaused;

    RaftLog(RaftStorage storage, long applyingBytesMax, Consumer<RaftEvent> events) {
        this.storage = storage;
        this.applyingBytesMax = applyingBytesMax;
        this.events = events;
        long first = storage.firstIndex();
        unstable = new Unstable(storage.lastIndex() + 1, events);
        committed = first - 1;
        applying = first - 1;
        applied = first - 1;
    }

    Unstable unstable() {
        return unstable;
    }

    long committed() {
        return committed;
    }

    long applying() {
        return applying;
    }

    long applied() {
        return applied;
    }

    long applyingBytesMax() {
        return applyingBytesMax;
    }

    long firstIndex() {
        return unstable.hasSnapshot() ? unstable.snapshot().index() + 1 : storage.firstIndex();
    }

    long lastIndex() {
        if (unstable.count() > 0) {
            return unstable.offset() + unstable.count() - 1;
        }
        return unstable.hasSnapshot() ? unstable.snapshot().index() : storage.lastIndex();
    }

    /**
     * Returns the term at {@code index}, or {@link #UNKNOWN_TERM} outside [firstIndex - 1,
     * lastIndex].
     */
    long term(long index) {
        long term = unstable.term(index);
        if (term != UNKNOWN_TERM) {
            return term;
        }
        if (index + 1 < firstIndex() || index > lastIndex()) {
            return UNKNOWN_TERM;
        }
        try {
            return storage.term(index);
        } catch (RaftStorageException e) {
            if (e.kind() == Kind.COMPACTED || e.kind() == Kind.UNAVAILABLE) {
                return UNKNOWN_TERM;
            }
            throw new InvariantViolation("cannot read the term of entry " + index, e);
        }
    }

    /** Like {@link #term}, but returns 0 if the term is unknown. */
    long termOrZero(long index) {
        return Math.max(term(index), 0);
    }

    long lastTerm() {
        long term = term(lastIndex());
        Invariant.check(
                term != UNKNOWN_TERM,
                "the term of the last log entry (index %d) is unknown",
                lastIndex());
        return term;
    }

    boolean matchesTerm(long term, long index) {
        return term(index) == term;
    }

    /**
     * Returns whether a log that ends at (term, index) is at least as up to date as this one
     * (§5.4.1).
     */
    boolean isUpToDate(long term, long index) {
        long lastTerm = lastTerm();
        return term > lastTerm || (term == lastTerm && index >= lastIndex());
    }

    /** Appends entries, replacing those that they overlap. Returns the last index. */
    long append(List<Entry> entries) {
        if (!entries.isEmpty()) {
            long after = entries.get(0).index() - 1;
            Invariant.check(
                    after >= committed,
                    "appending after index %d would overwrite entries that are committed"
                            + " up to index %d",
                    after,
                    committed);
            unstable.append(entries);
        }
        return lastIndex();
    }

    /**
     * Appends a leader's entries if this log contains (prevTerm, prevIndex). Truncates only on a
     * conflict, so that a delayed append cannot remove newer entries.
     *
     * @return false if the log does not contain that entry
     */
    boolean maybeAppend(long prevTerm, long prevIndex, List<Entry> entries, long leaderCommit) {
        if (!matchesTerm(prevTerm, prevIndex)) {
            return false;
        }
        long conflict = findConflict(entries);
        if (conflict != 0) {
            Invariant.check(
                    conflict > committed,
                    "entry %d conflicts with a committed entry (the commit index is %d)",
                    conflict,
                    committed);
            append(entries.subList((int) (conflict - prevIndex - 1), entries.size()));
        }
        commitTo(Math.min(leaderCommit, prevIndex + entries.size()));
        return true;
    }

    /**
     * Returns the index of the first new or conflicting entry, or 0 if the log contains them all.
     */
    long findConflict(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!matchesTerm(entry.term(), entry.index())) {
                if (entry.index() <= lastIndex()) {
                    events.accept(
                            new RaftEvent.ConflictFound(
                                    entry.index(), termOrZero(entry.index()), entry.term()));
                }
                return entry.index();
            }
        }
        return 0;
    }

    /**
     * Returns the largest index up to {@code index} whose term is unknown or at most {@code term}.
     * After a rejected append, both leader and follower use this to skip whole terms.
     */
    long findConflictByTerm(long index, long term) {
        for (long i = index; i > 0; i--) {
            // An unknown term is negative, so it also ends the search.
            if (term(i) <= term) {
                return i;
            }
        }
        return 0;
    }

    void commitTo(long index) {
        if (index > committed) {
            Invariant.check(
                    index <= lastIndex(),
                    "commit index %d is beyond last index %d; was the log corrupted,"
                            + " truncated or lost?",
                    index,
                    lastIndex());
            committed = index;
        }
    }

    /**
     * Commits {@code index} if its entry has {@code term}. Returns whether the commit index
     * advanced.
     */
    boolean maybeCommit(long term, long index) {
        if (index <= committed || !matchesTerm(term, index)) {
            return false;
        }
        commitTo(index);
        return true;
    }

    private long appliableUntil(boolean allowUnstable) {
        return allowUnstable ? committed : Math.min(committed, unstable.offset() - 1);
    }

    boolean hasNextCommitted(boolean allowUnstable) {
        return !applyingPaused
                && !unstable.hasSnapshot()
                && applying < appliableUntil(allowUnstable);
    }

    /** Returns the committed entries that can be applied now. */
    List<Entry> nextCommitted(boolean allowUnstable) {
        if (!hasNextCommitted(allowUnstable)) {
            return List.of();
        }
        List<Entry> entries =
                slice(
                        applying + 1,
                        appliableUntil(allowUnstable) + 1,
                        applyingBytesMax - applyingBytes);
        Invariant.check(
                entries != null,
                "cannot apply committed entry %d: it was already compacted",
                applying + 1);
        return entries;
    }

    /** Records that the entries up to {@code index} were given to the application. */
    void acceptApplying(long index, long bytes, boolean allowUnstable) {
        Invariant.check(
                index <= committed,
                "cannot apply entries up to index %d: the commit index is only %d",
                index,
                committed);
        applying = index;
        applyingBytes += bytes;
        applyingPaused = applyingBytes >= applyingBytesMax || index < appliableUntil(allowUnstable);
    }

    /** Records that the entries up to {@code index} were applied. */
    void appliedTo(long index, long bytes) {
        Invariant.check(
                index >= applied && index <= committed,
                "the new applied index %d is not between the current applied index %d"
                        + " and the commit index %d",
                index,
                applied,
                committed);
        applied = index;
        applying = Math.max(applying, index);
        applyingBytes = Math.max(0, applyingBytes - bytes);
        applyingPaused = applyingBytes >= applyingBytesMax;
    }

    void acceptUnstable() {
        unstable.acceptInProgress();
    }

    void restore(Snapshot snapshot) {
        events.accept(new RaftEvent.RestoreStarted(toString(), snapshot.index(), snapshot.term()));
        committed = snapshot.index();
        unstable.restore(snapshot);
    }

    Snapshot snapshot() {
        return unstable.hasSnapshot() ? unstable.snapshot() : storage.snapshot();
    }

    /**
     * Returns entries starting at {@code from}, up to a total size of {@code bytesMax}, or null if
     * they were compacted.
     */
    List<Entry> entries(long from, long bytesMax) {
        return from > lastIndex() ? List.of() : slice(from, lastIndex() + 1, bytesMax);
    }

    /** Returns the entries {@code [from, until)} up to {@code bytesMax}, or null if compacted. */
    List<Entry> slice(long from, long until, long bytesMax) {
        if (from < firstIndex()) {
            return null;
        }
        Invariant.check(
                from <= until && until <= lastIndex() + 1,
                "log range [%d, %d) is out of bounds: the last index is %d",
                from,
                until,
                lastIndex());
        if (from == until) {
            return List.of();
        }
        if (from >= unstable.offset()) {
            return Entry.limit(unstable.slice(from, until), bytesMax);
        }
        long cut = Math.min(until, unstable.offset());
        List<Entry> stable = stored(from, cut, bytesMax);
        if (stable == null || until <= unstable.offset() || stable.size() < cut - from) {
            return stable;
        }
        return joined(stable, until, bytesMax);
    }

    /**
     * Returns the entries read from storage, followed by as many unstable entries as fit within
     * {@code bytesMax}.
     */
    private List<Entry> joined(List<Entry> stable, long until, long bytesMax) {
        // The entries from storage may already exceed the limit, so check their size first.
        long used = Entry.encodedSize(stable);
        if (used >= bytesMax) {
            return stable;
        }
        List<Entry> rest = Entry.limit(unstable.slice(unstable.offset(), until), bytesMax - used);
        if (rest.size() == 1 && Entry.encodedSize(rest) > bytesMax - used) {
            return stable;
        }
        List<Entry> all = new ArrayList<>(stable.size() + rest.size());
        all.addAll(stable);
        all.addAll(rest);
        return List.copyOf(all);
    }

    private List<Entry> stored(long from, long until, long bytesMax) {
        try {
            return storage.entries(from, until, bytesMax);
        } catch (RaftStorageException e) {
            if (e.kind() == Kind.COMPACTED) {
                return null;
            }
            throw new InvariantViolation("cannot read entries [" + from + ", " + until + ")", e);
        }
    }

    @Override
    public String toString() {
        return Formats.format(
                "committed=%d, applied=%d, applying=%d, unstable.offset=%d,"
                        + " unstable.offsetInProgress=%d, len(unstable.Entries)=%d",
                committed,
                applied,
                applying,
                unstable.offset(),
                unstable.offsetInProgress(),
                unstable.count());
    }
}
