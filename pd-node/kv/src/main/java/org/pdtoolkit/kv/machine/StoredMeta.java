package org.pdtoolkit.kv.machine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.auth.AlarmTable;
import org.pdtoolkit.kv.auth.AuthRecords;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * The KV store's state in the {@code META} key space, for offline tools that work without a state
 * machine. {@link StoredHistory} is its counterpart for the history.
 *
 * @param compactRevision the compact revision, or {@link StoredHistory#NEVER_COMPACTED}
 * @param leases the granted TTL in seconds, by lease id
 */
public record StoredMeta(
        long compactRevision, SortedMap<Long, Long> leases, AuthState auth, List<Alarm> alarms) {

    /** Returns the {@code META} records in key order. */
    public List<Pair> encode() {
        Batch batch = new Batch();
        leases.forEach((id, ttl) -> LeaseRecords.stageGrant(batch, id, ttl));
        alarms.forEach(alarm -> AlarmTable.stage(alarm, batch));
        AuthRecords.stage(batch, AuthState.INITIAL, auth);
        List<Pair> records = new ArrayList<>();
        batch.writes().forEach(write -> records.add(new Pair(write.key(), write.value())));
        if (compactRevision != StoredHistory.NEVER_COMPACTED) {
            records.add(StoredHistory.compacted(compactRevision));
        }
        records.sort(Comparator.comparing(Pair::key));
        return records;
    }

    /**
     * Decodes {@code META} records, and ignores those that do not belong to the KV store.
     *
     * @throws StorageException.Corrupt if a record is malformed
     */
    public static StoredMeta decode(NavigableMap<Bytes, Bytes> records) {
        OrderedStore.View view = new MapView(records);
        SortedMap<Long, Long> leases = new TreeMap<>();
        LeaseRecords.load(view, leases::put);
        return new StoredMeta(
                StoredHistory.compactRevision(view),
                leases,
                AuthRecords.load(view),
                AlarmTable.read(view));
    }

    /** Passes the id and the granted TTL in seconds of each stored lease to {@code action}. */
    public static void forEachLease(OrderedStore.View view, BiConsumer<Long, Long> action) {
        LeaseRecords.load(view, action::accept);
    }

    /** Presents the records to the decoders, which read only bounded ranges of {@code META}. */
    private record MapView(NavigableMap<Bytes, Bytes> records) implements OrderedStore.View {
        @Override
        public AppliedState applied() {
            return AppliedState.NONE;
        }

        @Override
        public Bytes get(Space space, Bytes key) {
            return records.get(key);
        }

        @Override
        public Iterator<Pair> scan(Space space, Bytes from, Bytes until) {
            return pairs(records.subMap(from, true, until, false));
        }

        @Override
        public Iterator<Pair> scanBackward(Space space, Bytes from, Bytes until) {
            return pairs(records.subMap(from, true, until, false).descendingMap());
        }

        private static Iterator<Pair> pairs(NavigableMap<Bytes, Bytes> range) {
            return range.entrySet().stream()
                    .map(entry -> new Pair(entry.getKey(), entry.getValue()))
                    .iterator();
        }

        @Override
        public void close() {
            // Nothing to release.
        }
    }
}
