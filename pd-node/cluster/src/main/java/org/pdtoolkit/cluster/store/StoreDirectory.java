package org.pdtoolkit.cluster.store;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * The stores as protobuf: all that they ever said of themselves, fields of newer versions included,
 * and what they reported last.
 *
 * <p>Thread: any; never blocks.
 */
public final class StoreDirectory {
    private final PdScheduling cluster;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    private volatile Decoded decoded = new Decoded(Records.NONE, Map.of(), new IdentityHashMap<>());

    /**
     * @param atNanos unix time
     */
    private record Report(StoreStats stats, long atNanos) {}

    /**
     * @param byId in the order of the ids
     * @param byRecord the same stores by what they were decoded from
     */
    private record Decoded(
            Records from, Map<Long, Store> byId, IdentityHashMap<Bytes, Store> byRecord) {}

    public StoreDirectory(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Null when there is no such store. */
    public Store get(long id) {
        Store store = decoded().byId().get(id);
        return store == null ? null : withHeartbeat(store);
    }

    /** The store as it is on disk, with the heartbeat that was saved last; null when unknown. */
    Store stored(long id) {
        return decoded().byId().get(id);
    }

    /** All stores, removed ones too, in the order of their ids. */
    public Collection<Store> all() {
        return decoded().byId().values().stream().map(this::withHeartbeat).toList();
    }

    /** Whether the store is known and was removed for good. Cheap. */
    public boolean removed(long id) {
        Store store = decoded().byId().get(id);
        return store != null && removed(store);
    }

    /** Whether the store is known. Cheap. */
    public boolean knows(long id) {
        return decoded().byId().containsKey(id);
    }

    public static boolean removed(Store store) {
        return store.getNodeState() == NodeState.Removed;
    }

    /** What the store reported since this member leads; empty when nothing. */
    public StoreStats stats(long id) {
        Report report = reports.get(id);
        return report == null ? StoreStats.getDefaultInstance() : report.stats();
    }

    /** Remembers a heartbeat. */
    public void heard(StoreStats stats, long unixNanos) {
        reports.put(stats.getStoreId(), new Report(stats, unixNanos));
    }

    /** Forgets the heartbeats: this member does not lead any more. */
    public void forget() {
        reports.clear();
    }

    private Store withHeartbeat(Store store) {
        Report report = reports.get(store.getId());
        return report == null
                ? store
                : store.toBuilder().setLastHeartbeat(report.atNanos()).build();
    }

    /** Decoded anew only where a record has changed. */
    private Decoded decoded() {
        Records now = cluster.records();
        Decoded last = decoded;
        if (last.from() == now) {
            return last;
        }
        Map<Long, Store> byId = new TreeMap<>(Long::compareUnsigned);
        IdentityHashMap<Bytes, Store> byRecord = new IdentityHashMap<>();
        for (Map.Entry<String, Bytes> record : now.under(Records.STORES).entrySet()) {
            Store known = last.byRecord().get(record.getValue());
            Store store = known == null ? decodeOrNull(record.getKey(), record.getValue()) : known;
            if (store != null) {
                byId.put(store.getId(), store);
                byRecord.put(record.getValue(), store);
            }
        }
        Decoded fresh = new Decoded(now, byId, byRecord);
        decoded = fresh;
        return fresh;
    }

    /** Returns null for an invalid record, which {@link StoreRecords} reports. */
    static Store decodeOrNull(String path, Bytes encoded) {
        try {
            return decode(path, encoded);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * @throws IllegalArgumentException if the value is not the store that the path names
     */
    static Store decode(String path, Bytes encoded) {
        try {
            Store store = Store.parseFrom(encoded.asByteBuffer());
            if (!Records.store(store.getId()).equals(path)) {
                throw new IllegalArgumentException(
                        "the record holds another store: " + Long.toUnsignedString(store.getId()));
            }
            return store;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a store's record is damaged: " + e.getMessage(), e);
        }
    }
}
