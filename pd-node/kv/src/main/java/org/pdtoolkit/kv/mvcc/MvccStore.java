package org.pdtoolkit.kv.mvcc;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * This member's MVCC key space. Serves consistent reads, and stages and publishes commits.
 *
 * <p>To commit, the caller calls {@link #begin}, makes changes, calls {@link #stage} to write them
 * into a batch, commits the batch, and calls {@link #publish}. Memory changes only in the last
 * step, so a failed commit has no effect.
 *
 * <p>{@link #state} and {@link #read} are thread-safe; unless documented otherwise, call the other
 * methods only on the "apply" thread.
 */
public final class MvccStore {
    /**
     * The key that stores the compact revision in the storage's {@code META} key space; absent
     * before the first compaction.
     */
    static final Bytes COMPACT_KEY = Bytes.utf8("kv/compact");

    /**
     * A commit whose writes have been added to a storage batch, but which is not yet visible to
     * readers.
     */
    public static final class Staged {
        private final MvccState state;
        private final WriteTxn txn;
        private final Compactor.Step step;

        private Staged(MvccState state, WriteTxn txn, Compactor.Step step) {
            this.state = state;
            this.txn = txn;
            this.step = step;
        }

        /** Returns the revision after the commit. */
        public long revision() {
            return state.revision();
        }
    }

    private final OrderedStore store;
    private final int compactionStepRecords;
    private final Compactor compactor = new Compactor();
    private final Object reloading = new Object();
    private volatile MvccState state;
    private volatile IndexSize size;
    private volatile HistorySize historySize;

    /**
     * A seqlock counter that is odd while a snapshot is being installed. A read is retried if the
     * counter changed while it ran.
     */
    private volatile int generation;

    /**
     * Loads the key space.
     *
     * @param compactionStepRecords maximum number of records that compaction deletes per commit
     */
    public MvccStore(OrderedStore store, int compactionStepRecords) {
        this.store = store;
        this.compactionStepRecords = compactionStepRecords;
        state = load();
    }

    public MvccState state() {
        return state;
    }

    /** Returns the size of the in-memory index. Thread-safe. */
    public IndexSize size() {
        return size;
    }

    /** Returns the size of the history. Thread-safe. */
    public HistorySize historySize() {
        return historySize;
    }

    /**
     * Runs {@code reader} on a consistent state. It may be retried, so it must have no side
     * effects. May block on disk I/O, and while a snapshot is being installed.
     */
    public <T> T read(Function<StoreView, T> reader) {
        while (true) {
            int before = stableGeneration();
            MvccState seen = state;
            MissingRecordException missing;
            try (StoreView view = new StoreView(seen, store)) {
                T result = reader.apply(view);
                if (unchangedSince(before, seen)) {
                    return result;
                }
                continue;
            } catch (MissingRecordException e) {
                missing = e;
            }
            if (unchangedSince(before, seen)) {
                throw new StorageException.Corrupt(missing.getMessage());
            }
        }
    }

    private int stableGeneration() {
        int seen = generation;
        while ((seen & 1) != 0) {
            synchronized (reloading) {
                seen = generation;
            }
        }
        return seen;
    }

    private boolean unchangedSince(int before, MvccState seen) {
        return generation == before && state.compactRevision() == seen.compactRevision();
    }

    public WriteTxn begin() {
        return new WriteTxn(state, store::view);
    }

    /**
     * Writes the changes of {@code txn} and the next compaction step into {@code batch}.
     *
     * @param compactRevision the new compact revision, or the current one
     */
    public Staged stage(WriteTxn txn, long compactRevision, Batch batch) {
        txn.stage(batch);
        if (compactRevision != state.compactRevision()) {
            batch.put(Space.META, COMPACT_KEY, Bytes.ofLong(compactRevision));
        }
        // Delete records only up to the compact revision that readers can already see, not the new
        // one. Readers rely on this to detect a concurrent compaction (see package-info).
        Compactor.Step step =
                compactor.plan(txn.index(), state.compactRevision(), compactionStepRecords, batch);
        return new Staged(new MvccState(txn.revision(), compactRevision, step.index()), txn, step);
    }

    /** Makes a committed transaction visible. */
    public void publish(Staged staged) {
        state = staged.state;
        compactor.applyStep(staged.step);
        List<KeyValue> changes = staged.txn.changes();
        List<Version> versions = staged.txn.versions();
        for (int i = 0; i < versions.size(); i++) {
            KeyValue change = changes.get(i);
            compactor.add(change.key(), versions.get(i), change.value().size());
        }
        size = compactor.size();
        historySize = compactor.historySize();
    }

    /** Returns whether compaction has records left to delete. */
    public boolean compactionDue() {
        return compactor.due(state.compactRevision());
    }

    /**
     * Runs {@code replacement}, which replaces the store's content, and reloads the key space.
     * Readers block meanwhile.
     */
    public void replace(Runnable replacement) {
        synchronized (reloading) {
            generation++;
            try {
                replacement.run();
                compactor.clear();
                state = load();
            } finally {
                generation++;
            }
        }
    }

    private MvccState load() {
        try (OrderedStore.View view = store.view()) {
            // Keys are often created in ascending order, which makes the sort below linear.
            Map<Bytes, Version> heads = new LinkedHashMap<>();
            long revision = MvccState.FIRST_REVISION;
            Iterator<OrderedStore.Pair> records = view.scan(Space.HISTORY, null, null);
            while (records.hasNext()) {
                OrderedStore.Pair record = records.next();
                RevisionId id = StoreView.id(record);
                KeyValue pair = StoreView.decode(record, false);
                Version older = heads.get(pair.key());
                Version version =
                        pair.version() == 0
                                ? Version.tombstone(id, older)
                                : Version.put(
                                        id,
                                        pair.createRevision(),
                                        pair.version(),
                                        pair.lease(),
                                        older);
                heads.put(pair.key(), version);
                compactor.add(pair.key(), version, record.value().size() - pair.key().size());
                revision = id.revision();
            }
            List<Map.Entry<Bytes, Version>> entries = new ArrayList<>(heads.entrySet());
            entries.sort(Map.Entry.comparingByKey());
            size = compactor.size();
            historySize = compactor.historySize();
            return new MvccState(revision, compactRevision(view), KeyIndex.ofSorted(entries));
        }
    }

    static long compactRevision(OrderedStore.View view) {
        Bytes mark = view.get(Space.META, COMPACT_KEY);
        try {
            return mark == null ? MvccState.NEVER_COMPACTED : mark.toLong();
        } catch (IllegalArgumentException e) {
            throw new StorageException.Corrupt(
                    "invalid record " + COMPACT_KEY + ": " + e.getMessage());
        }
    }
}
