package org.pdtoolkit.tools.storage;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/**
 * Checks that the Raft log, the key-value store and the Raft snapshot are consistent with each
 * other, and that a node could load them. An inconsistency that a crash can cause and the next
 * start repairs is reported as a note, not as a problem. Not thread-safe.
 */
final class Verification implements ContentSink {
    private static final int PROBLEMS_MAX = 20;

    private final List<String> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<Space, SpaceStats> forward = new EnumMap<>(Space.class);
    private LogHead head;
    private long lastIndex;
    private long lastTerm;
    private boolean termAtAppliedDiffers;
    private AppliedState applied;
    private long snapshotIndex;
    private long snapshotTerm;

    /** Returns the damage found, limited to the first 20 problems. */
    List<String> problems() {
        return problems;
    }

    /** Returns the inconsistencies that the next node start repairs. */
    List<String> notes() {
        return notes;
    }

    private void problem(String text) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text);
        }
    }

    @Override
    public void log(LogHead log) {
        head = log;
        lastIndex = log.baseIndex();
        lastTerm = log.baseTerm();
    }

    @Override
    public void entry(LogRecord entry) {
        String at = "log entry " + entry.index();
        if (entry.index() != lastIndex + 1) {
            problem(at + " follows entry " + lastIndex);
        }
        if (Long.compareUnsigned(entry.term(), lastTerm) < 0) {
            problem(
                    at
                            + " has term "
                            + entry.term()
                            + ", but the previous entry has term "
                            + lastTerm);
        }
        if (Long.compareUnsigned(entry.term(), head.hard().term()) > 0) {
            problem(
                    at
                            + " has term "
                            + entry.term()
                            + ", but the hard state has term "
                            + head.hard().term());
        }
        try {
            StoredGroup.requireReadable(entry);
        } catch (IllegalArgumentException e) {
            problem(at + ": " + e.getMessage());
        }
        lastIndex = entry.index();
        lastTerm = entry.term();
    }

    @Override
    public void state(AppliedState state) {
        applied = state;
        try {
            ConfStateCodec.decode(state.confState());
        } catch (IllegalArgumentException e) {
            problem("invalid applied membership configuration: " + e.getMessage());
        }
    }

    @Override
    public void pair(Space space, Pair pair) {
        forward.computeIfAbsent(space, key -> new SpaceStats()).add(pair);
    }

    @Override
    public void snapshot(long index, long term) {
        snapshotIndex = index;
        snapshotTerm = term;
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) {
        // Nothing to check: the backend has already verified the snapshot's checksum.
    }

    @Override
    public void region(long id, Bytes value) {
        // No check is needed: stored regions are only a cache, and the node drops inconsistent
        // ones.
    }

    @Override
    public void end() {
        // The remaining checks need the storage and run in finish().
    }

    /**
     * Runs the remaining checks after all data has been streamed to this object. Throws a storage
     * exception if data is corrupt or a read fails.
     */
    void finish(Storage storage) {
        try (OrderedStore.View view = storage.ordered().view()) {
            for (Space space : Space.values()) {
                checkBackward(view, space);
            }
            try {
                StoredGroup.identity(storage.log());
                StoredGroup.members(view);
            } catch (IllegalArgumentException e) {
                problem(e.getMessage());
            }
        }
        if (applied.index() > head.baseIndex() && applied.index() <= lastIndex) {
            termAtAppliedDiffers = storage.log().term(applied.index()) != applied.term();
        }
        checkRelations();
        try {
            KvMachine machine = new KvMachine(storage.ordered());
            if (machine.compactRevision() > machine.revision()) {
                problem(
                        "the key-value store is compacted at revision "
                                + machine.compactRevision()
                                + ", but the newest revision is "
                                + machine.revision());
            }
        } catch (StorageException.Corrupt e) {
            problem(e.getMessage());
        }
    }

    private void checkBackward(OrderedStore.View view, Space space) {
        SpaceStats backward = new SpaceStats();
        Bytes before = null;
        Iterator<Pair> pairs = view.scanBackward(space, null, null);
        while (pairs.hasNext()) {
            Pair pair = pairs.next();
            if (before != null && pair.key().compareTo(before) >= 0) {
                problem(
                        "space "
                                + space
                                + ": key "
                                + pair.key()
                                + " is out of order in a backward scan; the previous key was "
                                + before);
            }
            before = pair.key();
            backward.add(pair);
        }
        SpaceStats there = forward.getOrDefault(space, new SpaceStats());
        if (!there.sameAs(backward)) {
            problem(
                    "storage namespace "
                            + space
                            + " returns different data when scanned forwards ("
                            + there.pairs()
                            + " pairs) and backwards ("
                            + backward.pairs()
                            + " pairs)");
        }
    }

    private void checkRelations() {
        if (head.hard().commit() > lastIndex) {
            problem(
                    "index "
                            + head.hard().commit()
                            + " is committed, but the log ends at "
                            + lastIndex);
        }
        if (applied.index() < head.baseIndex()) {
            problem(
                    "the key-value store has applied entries only up to index "
                            + applied.index()
                            + ", but the log starts after index "
                            + head.baseIndex()
                            + ": some files in the data directory are missing or outdated");
        }
        boolean ahead = applied.index() > lastIndex;
        if (ahead || termAtAppliedDiffers) {
            String what =
                    ahead
                            ? "the state is at index "
                                    + applied.index()
                                    + ", but the log ends at "
                                    + lastIndex
                            : "the state at index "
                                    + applied.index()
                                    + " has a different term than the log entry";
            boolean installed = snapshotIndex == applied.index() && snapshotTerm == applied.term();
            if (installed) {
                notes.add(
                        what
                                + ": the node crashed between installing the snapshot and"
                                + " truncating the log; the next start truncates the log");
            } else {
                problem(what + ": some files in the data directory are missing or outdated");
            }
        }
        if (snapshotIndex > applied.index()) {
            notes.add(
                    "the snapshot at index "
                            + snapshotIndex
                            + " was received but not installed; the leader will send another");
        }
    }
}
