package org.pdtoolkit.kv.mvcc;

import java.util.Iterator;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.StoreHash;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Computes a CRC-32C over the literal string "key", followed by the keys and values of the MVCC
 * history records. Records that compaction has yet to delete are excluded, so members agree
 * regardless of their compaction progress.
 *
 * <p>Runs on the reader's thread, in time linear in the store size and with memory for one record.
 */
public final class HistoryHash {
    private static final Bytes NAME = Bytes.utf8("key");

    private HistoryHash() {}

    private interface RecordFilter {
        boolean includes(OrderedStore.Pair record, long until);
    }

    /**
     * Hashes the pairs visible at {@code revision}, for etcd's HashKV. Later compactions do not
     * change the result.
     *
     * @param revision the revision, or 0 for the current one
     * @throws KvException COMPACTED, FUTURE_REVISION
     */
    public static StoreHash of(StoreView view, long revision) {
        return of(view, revision, (record, until) -> isReadable(view, record, until));
    }

    /**
     * Hashes every record that survives compaction at the compact revision. Members of different
     * releases compare this hash, so the algorithm must not change.
     *
     * @param revision the revision, or 0 for the current one
     * @throws KvException COMPACTED, FUTURE_REVISION
     */
    public static StoreHash ofHistory(StoreView view, long revision) {
        return of(view, revision, (record, until) -> kept(view, record));
    }

    private static StoreHash of(StoreView view, long revision, RecordFilter choice) {
        if (revision != 0 && revision < Math.max(0, view.compactRevision())) {
            throw new KvException(KvError.COMPACTED);
        }
        if (revision > view.revision()) {
            throw new KvException(KvError.FUTURE_REVISION);
        }
        long until = revision == 0 ? view.revision() : revision;
        CRC32C crc = new CRC32C();
        crc.update(NAME.asByteBuffer());
        Iterator<OrderedStore.Pair> records = view.records(0, until + 1);
        while (records.hasNext()) {
            OrderedStore.Pair record = records.next();
            if (choice.includes(record, until)) {
                crc.update(record.key().asByteBuffer());
                crc.update(record.value().asByteBuffer());
            }
        }
        return new StoreHash((int) crc.getValue(), view.revision(), view.compactRevision(), until);
    }

    private static boolean isReadable(StoreView view, OrderedStore.Pair record, long revision) {
        Version newest = view.index().find(StoreView.decode(record, false).key());
        Version live = newest == null ? null : newest.liveAt(revision);
        return live != null && live.id().equals(StoreView.id(record));
    }

    /** Returns whether compaction keeps the record; see {@link Compactor} for the rules. */
    private static boolean kept(StoreView view, OrderedStore.Pair record) {
        RevisionId id = StoreView.id(record);
        long compacted = view.compactRevision();
        if (id.revision() > compacted) {
            return true;
        }
        Version version = view.index().find(StoreView.decode(record, false).key());
        while (version != null && version.revision() > compacted) {
            version = version.older();
        }
        return version != null
                && version.id().equals(id)
                && (version.live() || version.revision() == compacted);
    }
}
