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

    private StoredHistory() {}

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

    /** Returns a copy of a put record with a different value. */
    public static OrderedStore.Pair withValue(OrderedStore.Pair record, Bytes value) {
        // Replace only the tail of the encoded record, because the value is its last field.
        byte[] bytes = record.value().toArray();
        Bytes head = Bytes.copyOf(bytes, 0, bytes.length - value(record).size());
        return new OrderedStore.Pair(record.key(), head.concat(value));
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
