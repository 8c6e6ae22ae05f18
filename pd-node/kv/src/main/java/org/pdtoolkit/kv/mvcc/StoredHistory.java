package org.pdtoolkit.kv.mvcc;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.StorageException;

/**
 * Reads and creates raw history records, for offline tools that work without a state machine.
 *
 * <p>Thread-safe.
 */
public final class StoredHistory {
    /** Revision of a store whose history is empty. */
    public static final long FIRST_REVISION = MvccState.FIRST_REVISION;

    /** Compact revision of a store that has never been compacted. */
    public static final long NEVER_COMPACTED = MvccState.NEVER_COMPACTED;

    private StoredHistory() {}

    /**
     * Creates a history record. A deletion has version 0.
     *
     * @param sub the position of the change in its transaction
     */
    public static OrderedStore.Pair record(KeyValue change, int sub) {
        RevisionId id = new RevisionId(change.modRevision(), sub);
        if (change.version() == 0) {
            return new OrderedStore.Pair(id.toKey(), HistoryRecord.ofTombstone(change.key()));
        }
        Version version =
                Version.put(id, change.createRevision(), change.version(), change.lease(), null);
        return new OrderedStore.Pair(
                id.toKey(), HistoryRecord.ofPut(change.key(), version, change.value()));
    }

    /** Like {@link #change}, but includes the value. */
    public static KeyValue changeWithValue(OrderedStore.Pair record) {
        return StoreView.decode(record, true);
    }

    /** Returns the position of a record's change in its transaction. */
    public static int sub(OrderedStore.Pair record) {
        return StoreView.id(record).sub();
    }

    /** Returns the stored compact revision, or {@link #NEVER_COMPACTED}. */
    public static long compactRevision(OrderedStore.View view) {
        return MvccStore.compactRevision(view);
    }

    /**
     * Decodes a history record without its value. A deletion has version 0.
     *
     * @throws StorageException.Corrupt if the record is malformed
     */
    public static KeyValue change(OrderedStore.Pair record) {
        return StoreView.decode(record, false);
    }

    /** Returns the value written by a put record; empty for a deletion. */
    public static Bytes value(OrderedStore.Pair record) {
        return StoreView.decode(record, true).value();
    }

    /**
     * Returns a {@code HISTORY} record that makes {@code revision} the current revision without
     * changing any data: a tombstone for the empty key, which no request can use.
     */
    public static OrderedStore.Pair mark(long revision) {
        return new OrderedStore.Pair(
                new RevisionId(revision, 0).toKey(), HistoryRecord.ofTombstone(Bytes.EMPTY));
    }

    /** Returns the {@code META} record that sets the compact revision. */
    public static OrderedStore.Pair compacted(long revision) {
        return new OrderedStore.Pair(MvccStore.COMPACT_KEY, Bytes.ofLong(revision));
    }
}
