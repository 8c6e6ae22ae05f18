package org.pdtoolkit.kv.mvcc;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * A {@link ReadView} that combines an in-memory {@link MvccState} with a snapshot of the storage,
 * from which values are read. The storage snapshot is opened on first use, so it is never older
 * than the state.
 *
 * <p>Not thread-safe.
 */
public final class StoreView implements ReadView, AutoCloseable {
    private final MvccState state;
    private final OrderedStore store;
    private OrderedStore.View view;
    private long bytesLeft = Long.MAX_VALUE;

    StoreView(MvccState state, OrderedStore store) {
        this.state = state;
        this.store = store;
    }

    @Override
    public long revision() {
        return state.revision();
    }

    @Override
    public long compactRevision() {
        return state.compactRevision();
    }

    @Override
    public KeyIndex index() {
        return state.index();
    }

    /** Limits the number of bytes that later reads through this view may return. */
    public StoreView limit(long bytes) {
        bytesLeft = bytes;
        return this;
    }

    @Override
    public void charge(long bytes) {
        bytesLeft -= bytes;
        if (bytesLeft < 0) {
            throw new KvException(KvError.ANSWER_TOO_LARGE);
        }
    }

    @Override
    public Bytes value(Version version) {
        Bytes value = value(view(), version);
        charge(value.size());
        return value;
    }

    /**
     * Returns the pair of {@code key} just before {@code revision}, or {@code null} if the key did
     * not exist or that revision is compacted.
     */
    public KeyValue previous(Bytes key, long revision) {
        Version newest = revision - 1 < compactRevision() ? null : index().find(key);
        Version before = newest == null ? null : newest.liveAt(revision - 1);
        return before == null ? null : pair(key, before);
    }

    /**
     * Limits on one {@link #history} read. The read stops when any limit is reached, but always
     * covers at least one revision.
     */
    public record HistoryBounds(int revisionsMax, long bytesMax, int recordsMax) {
        boolean reached(int revisions, long bytes, int records) {
            return revisions >= revisionsMax || bytes >= bytesMax || records >= recordsMax;
        }
    }

    /**
     * Reads the changes of the revisions in {@code [from, until)}, never splitting a revision.
     *
     * @param from the first revision; at least the compact revision
     * @param until the exclusive end; at most the current revision plus one
     * @param wanted selects the keys whose changes are returned
     * @param bounds limits on matching revisions, on the size of matching keys and values, and on
     *     all records scanned
     */
    public HistoryPage history(
            long from, long until, Predicate<Bytes> wanted, HistoryBounds bounds) {
        List<RevisionChanges> revisions = new ArrayList<>();
        List<KeyValue> changes = new ArrayList<>();
        long current = from;
        long bytes = 0;
        int read = 0;
        Iterator<OrderedStore.Pair> records = records(from, until);
        while (records.hasNext()) {
            OrderedStore.Pair record = records.next();
            long revision = id(record).revision();
            if (revision != current) {
                if (!changes.isEmpty()) {
                    revisions.add(new RevisionChanges(current, changes));
                    changes.clear();
                }
                current = revision;
                if (bounds.reached(revisions.size(), bytes, read)) {
                    return new HistoryPage(revisions, current);
                }
            }
            read++;
            KeyValue pair = decode(record, false);
            // The empty key only marks a skipped-to revision, and is not a change.
            if (!pair.key().isEmpty() && wanted.test(pair.key())) {
                KeyValue full = decode(record, true);
                changes.add(full);
                bytes += full.key().size() + full.value().size();
            }
        }
        if (!changes.isEmpty()) {
            revisions.add(new RevisionChanges(current, changes));
        }
        return new HistoryPage(revisions, until);
    }

    /** Returns the history records of the revisions in {@code [from, until)}, in order. */
    Iterator<OrderedStore.Pair> records(long from, long until) {
        return view().scan(
                        Space.HISTORY,
                        new RevisionId(from, 0).toKey(),
                        new RevisionId(until, 0).toKey());
    }

    private OrderedStore.View view() {
        if (view == null) {
            view = store.view();
        }
        return view;
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
            view = null;
        }
    }

    static Bytes value(OrderedStore.View view, Version version) {
        Bytes key = version.id().toKey();
        Bytes record = view.get(Space.HISTORY, key);
        if (record == null) {
            throw new MissingRecordException(version.id());
        }
        return decode(new OrderedStore.Pair(key, record), true).value();
    }

    static RevisionId id(OrderedStore.Pair record) {
        try {
            return RevisionId.fromKey(record.key());
        } catch (IllegalArgumentException e) {
            throw new StorageException.Corrupt(
                    "invalid history key " + record.key() + ": " + e.getMessage());
        }
    }

    static KeyValue decode(OrderedStore.Pair record, boolean withValue) {
        RevisionId id = id(record);
        try {
            return HistoryRecord.decode(id.revision(), record.value(), withValue);
        } catch (IllegalArgumentException e) {
            throw new StorageException.Corrupt(
                    "invalid history record at revision "
                            + id.revision()
                            + "/"
                            + id.sub()
                            + ": "
                            + e.getMessage());
        }
    }
}
