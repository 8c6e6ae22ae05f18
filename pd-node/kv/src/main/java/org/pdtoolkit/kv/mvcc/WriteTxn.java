package org.pdtoolkit.kv.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * A write transaction that builds one revision and reads its own writes. Its changes are invisible
 * until {@link MvccStore} publishes them, so it can simply be discarded.
 *
 * <p>Not thread-safe; use only on the "apply" thread. Older values are read through a lazily opened
 * storage view, which {@link #close} releases.
 */
public final class WriteTxn implements ReadView, AutoCloseable {
    private final MvccState base;
    private final Supplier<OrderedStore.View> views;
    private OrderedStore.View view;
    private KeyIndex index;

    private final List<KeyValue> changes = new ArrayList<>();
    private final List<LeaseMove> leaseMoves = new ArrayList<>();

    /** The versions created by this transaction, parallel to {@link #changes}. */
    private final List<Version> versions = new ArrayList<>();

    /** The revision that this transaction creates if it changes anything. */
    private long next;

    private int puts;
    private int deletes;

    WriteTxn(MvccState base, Supplier<OrderedStore.View> views) {
        this.base = base;
        this.views = views;
        this.index = base.index();
        this.next = base.revision() + 1;
    }

    @Override
    public long revision() {
        return changes.isEmpty() ? base.revision() : next;
    }

    @Override
    public long compactRevision() {
        return base.compactRevision();
    }

    @Override
    public KeyIndex index() {
        return index;
    }

    @Override
    public Bytes value(Version version) {
        if (version.revision() > base.revision()) {
            return changes.get(version.id().sub()).value();
        }
        if (view == null) {
            view = views.get();
        }
        try {
            return StoreView.value(view, version);
        } catch (MissingRecordException e) {
            // A missing record means corruption here: compaction runs on this same thread, so it
            // cannot have deleted the record concurrently.
            throw new StorageException.Corrupt(e.getMessage());
        }
    }

    /** Writes {@code key}; the lease must exist or be 0. */
    public void put(Bytes key, Bytes value, long lease) {
        puts++;
        Version newest = index.find(key);
        boolean existed = newest != null && newest.live();
        RevisionId id = nextId();
        Version version =
                existed
                        ? Version.put(
                                id, newest.createRevision(), newest.version() + 1, lease, newest)
                        : Version.put(id, id.revision(), 1, lease, newest);
        moveLease(key, existed ? newest.lease() : 0, lease);
        changes.add(ReadView.pair(key, version, value));
        versions.add(version);
        index = index.with(key, version);
    }

    /**
     * Deletes the live keys in {@code range}.
     *
     * @param removed called with each deleted key and its last version, in key order
     * @return the number of deleted keys
     */
    public int delete(KeyRange range, BiConsumer<Bytes, Version> removed) {
        deletes++;
        int before = changes.size();
        index =
                index.withEach(
                        range,
                        (key, newest) -> {
                            if (!newest.live()) {
                                return newest;
                            }
                            Version tombstone = addTombstone(key, newest);
                            removed.accept(key, newest);
                            return tombstone;
                        });
        return changes.size() - before;
    }

    /**
     * Makes {@code revision} the current revision, with the same record as {@link
     * StoredHistory#mark}. Must be the only change of the transaction.
     */
    public void skipTo(long revision) {
        next = revision;
        Version tombstone = Version.tombstone(nextId(), index.find(Bytes.EMPTY));
        changes.add(new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, revision, 0, 0));
        versions.add(tombstone);
        index = index.with(Bytes.EMPTY, tombstone);
    }

    /** Returns whether this transaction is the result of {@link #skipTo}. */
    public boolean skips() {
        return changes.size() == 1 && changes.get(0).key().isEmpty();
    }

    private Version addTombstone(Bytes key, Version newest) {
        RevisionId id = nextId();
        Version tombstone = Version.tombstone(id, newest);
        moveLease(key, newest.lease(), 0);
        changes.add(new KeyValue(key, Bytes.EMPTY, 0, id.revision(), 0, 0));
        versions.add(tombstone);
        return tombstone;
    }

    private RevisionId nextId() {
        return new RevisionId(next, changes.size());
    }

    private void moveLease(Bytes key, long from, long to) {
        if (from != to) {
            leaseMoves.add(new LeaseMove(key, from, to));
        }
    }

    /** Returns the changes so far, in order; see {@link RevisionChanges}. */
    public List<KeyValue> changes() {
        return changes;
    }

    /** Returns the number of puts so far. */
    public int puts() {
        return puts;
    }

    /** Returns the number of deletes so far, including those that matched no key. */
    public int deletes() {
        return deletes;
    }

    /** Returns, in order, the keys that this transaction attached to or detached from a lease. */
    public List<LeaseMove> leaseMoves() {
        return leaseMoves;
    }

    List<Version> versions() {
        return versions;
    }

    void stage(Batch batch) {
        for (int i = 0; i < changes.size(); i++) {
            KeyValue pair = changes.get(i);
            Version version = versions.get(i);
            Bytes record =
                    version.live()
                            ? HistoryRecord.ofPut(pair.key(), version, pair.value())
                            : HistoryRecord.ofTombstone(pair.key());
            batch.put(Space.HISTORY, version.id().toKey(), record);
        }
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
