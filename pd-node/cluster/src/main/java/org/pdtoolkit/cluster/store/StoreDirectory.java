package org.pdtoolkit.cluster.store;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Caches the decoded {@code metapb.Store} of each store, including fields unknown to this version,
 * and the store's last heartbeat.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreDirectory {
    private final PdScheduling cluster;
    private final Map<Long, Heartbeat> reports = new ConcurrentHashMap<>();
    private volatile Decoded decoded = new Decoded(Records.NONE, Map.of(), new IdentityHashMap<>());

    /** A store's last heartbeat, with its arrival time in Unix nanoseconds. */
    private record Heartbeat(StoreStats stats, long atNanos) {}

    /**
     * The stores decoded from one snapshot of the stored metadata.
     *
     * @param byId the stores, sorted by id
     * @param byRecord the same stores keyed by their encoded bytes, so that an unchanged store is
     *     not decoded again
     */
    private record Decoded(
            Records from, Map<Long, Store> byId, IdentityHashMap<Bytes, Store> byRecord) {}

    public StoreDirectory(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Returns the store with the time of its last heartbeat, or null if it is unknown. */
    public Store get(long id) {
        Store store = decoded().byId().get(id);
        return store == null ? null : withHeartbeat(store);
    }

    /**
     * Returns the store as persisted, whose heartbeat time may be old, or null if it is unknown.
     */
    Store stored(long id) {
        return decoded().byId().get(id);
    }

    /** Returns all stores, including tombstones, sorted by id. */
    public Collection<Store> all() {
        return decoded().byId().values().stream().map(this::withHeartbeat).toList();
    }

    /** Returns whether the store is a known Tombstone store. */
    public boolean removed(long id) {
        Store store = decoded().byId().get(id);
        return store != null && removed(store);
    }

    public boolean contains(long id) {
        return decoded().byId().containsKey(id);
    }

    /**
     * Returns whether a store that {@link #get} does not find may still exist: its record is
     * unreadable, or a recovery may have lost it.
     */
    public boolean mayExist(long id) {
        Records records = cluster.records();
        return records.get(KeyPath.storePath(id)) != null
                || RecoveredRecords.mayHaveLost(records, id);
    }

    public static boolean removed(Store store) {
        return store.getNodeState() == NodeState.Removed;
    }

    /**
     * Returns the store's last heartbeat since this member became PD leader, or an empty message if
     * there was none.
     */
    public StoreStats stats(long id) {
        Heartbeat report = reports.get(id);
        return report == null ? StoreStats.getDefaultInstance() : report.stats();
    }

    /** Records a heartbeat. */
    public void onHeartbeat(StoreStats stats, long unixNanos) {
        reports.put(stats.getStoreId(), new Heartbeat(stats, unixNanos));
    }

    /** Records a store or region heartbeat that is refused because the store has no record. */
    public void onUnregisteredHeartbeat(long id) {
        onUnregisteredHeartbeat(id, "");
    }

    /** Like {@link #onUnregisteredHeartbeat(long)}, with the sender's IP address. */
    public void onUnregisteredHeartbeat(long id, String source) {
        if (RecoveredRecords.wasDeleted(cluster.records(), id)) {
            return;
        }
        // The query fails only if this member is no longer the leader.
        CompletableFuture<Void> unused =
                cluster.query(state -> {
                    state.recovery().unregistered().onHeartbeat(id, source);
                    return null;
                });
    }

    /** Fails with an {@link ApiException} while a TiFlash store may exist without a record. */
    public CompletableFuture<Void> requireTiflashRegistered() {
        return cluster.query(state -> state.recovery().unregistered().mayHideTiflash())
                // The query fails while the leader loads its regions.
                .exceptionally(loading -> !RecoveredRecords.storesHeard(cluster.records()))
                .thenAccept(hidden -> {
                    if (hidden) {
                        throw new ApiException(ClusterErrors.STORES_UNSETTLED);
                    }
                });
    }

    /** Discards all heartbeats. Called when this member loses the leadership. */
    public void clearHeartbeats() {
        reports.clear();
    }

    private Store withHeartbeat(Store store) {
        Heartbeat report = reports.get(store.getId());
        return report == null
                ? store
                : store.toBuilder().setLastHeartbeat(report.atNanos()).build();
    }

    /** Returns the current stores, decoding only the records that changed. */
    private Decoded decoded() {
        Records now = cluster.records();
        Decoded last = decoded;
        if (last.from() == now) {
            return last;
        }
        Map<Long, Store> byId = new TreeMap<>(Long::compareUnsigned);
        IdentityHashMap<Bytes, Store> byRecord = new IdentityHashMap<>();
        for (Map.Entry<String, Bytes> record : now.under(KeyPath.STORES).entrySet()) {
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

    /**
     * Decodes a stored {@code metapb.Store}, or returns null if it is invalid. {@link StoreRecords}
     * reports invalid stores.
     */
    static Store decodeOrNull(String path, Bytes encoded) {
        try {
            return decode(path, encoded);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Decodes a store record.
     *
     * @throws IllegalArgumentException if the value is corrupt or its id does not match the path
     */
    static Store decode(String path, Bytes encoded) {
        try {
            Store store = Store.parseFrom(encoded.asByteBuffer());
            if (!KeyPath.storePath(store.getId()).equals(path)) {
                throw new IllegalArgumentException(
                        "the store id in the record does not match its key: "
                                + Long.toUnsignedString(store.getId()));
            }
            return store;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the store record is corrupt: " + e.getMessage(), e);
        }
    }
}
