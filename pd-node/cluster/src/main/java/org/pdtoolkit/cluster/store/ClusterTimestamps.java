package org.pdtoolkit.cluster.store;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ClusterMetaRecords;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.recovery.UnregisteredStores;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;

/**
 * Tracks two cluster-wide timestamps: the min resolved TS, below which every store has resolved its
 * transactions, and the external timestamp, up to which external readers may read.
 *
 * <p>Both read as {@link #NONE} until the cluster is initialized.
 *
 * <p>Source: {@code isInitialized}, {@code CheckAndUpdateMinResolvedTS} and {@code SetExternalTS}
 * in PD's {@code server/cluster/cluster.go} and {@code server/server.go}.
 *
 * <p>Thread-safe; no method blocks. Timestamps are unsigned.
 */
public final class ClusterTimestamps {
    /** The largest unsigned timestamp, which means that no value is available. */
    public static final long NONE = -1;

    private final PdScheduling cluster;
    private final Map<Long, Long> resolved = new ConcurrentHashMap<>();

    public ClusterTimestamps(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Records the resolved TS that a store reported. */
    public void resolved(long storeId, long timestamp) {
        resolved.put(storeId, timestamp);
    }

    /**
     * Discards the resolved timestamps that the stores have reported. Called when this member loses
     * the leadership.
     */
    public void clear() {
        resolved.clear();
    }

    /**
     * A min resolved TS.
     *
     * @param byStore the timestamp of each store, {@link #NONE} for a store that is unknown, leads
     *     no region or is a TiFlash store; empty unless requested
     */
    public record MinResolved(
            long timestamp, Map<Long, Long> byStore, long persistIntervalMillis) {}

    /** Returns whether the cluster has several regions, or its only region has all its replicas. */
    public CompletableFuture<Boolean> initialized() {
        return cluster.query(ClusterTimestamps::isInitialized);
    }

    /** Returns the persisted min resolved TS of the cluster. */
    public CompletableFuture<Long> minResolved() {
        return cluster.query(this::persisted);
    }

    /** Returns the persisted min resolved TS of the cluster, optionally with that of each store. */
    public CompletableFuture<MinResolved> ofCluster(boolean withStores) {
        return cluster.query(state -> {
            List<Long> ids =
                    withStores
                            ? state.cluster().stores().all().stream().map(Store::id).toList()
                            : List.of();
            return new MinResolved(persisted(state), byStore(state, ids), interval(state));
        });
    }

    /** Returns the resolved TS of each of the stores, and the minimum of those. */
    public CompletableFuture<MinResolved> ofStores(List<Long> storeIds) {
        return cluster.query(state -> {
            Map<Long, Long> byStore = byStore(state, storeIds);
            long min = byStore.values().stream().min(Long::compareUnsigned).orElse(NONE);
            return new MinResolved(min, byStore, interval(state));
        });
    }

    private long persisted(Scheduling state) {
        return isInitialized(state) ? stored(KeyPath.MIN_RESOLVED_TS) : NONE;
    }

    private static long interval(Scheduling state) {
        return state.cluster().settings().millis(Setting.MIN_RESOLVED_TS_PERSISTENCE_INTERVAL);
    }

    private Map<Long, Long> byStore(Scheduling state, List<Long> storeIds) {
        Map<Long, Long> all = new HashMap<>();
        storeIds.forEach(id -> all.put(id, minResolved(state, id)));
        return all;
    }

    private long minResolved(Scheduling state, long storeId) {
        Store store = state.cluster().stores().get(storeId);
        return store != null && isInitialized(state) && hasResolvedTs(state, store)
                ? resolved.getOrDefault(storeId, 0L)
                : NONE;
    }

    /** Persists the min resolved TS if it has increased. Call about once a second. */
    public CompletableFuture<Void> save() {
        if (resolved.isEmpty()) {
            // The minimum cannot increase before a store has reported its resolved TS.
            return CompletableFuture.completedFuture(null);
        }
        return cluster.change(state -> {
            long smallest = NONE;
            for (Store store : state.cluster().stores().all()) {
                long its = resolved.getOrDefault(store.id(), 0L);
                if (mayLead(state, store) && Long.compareUnsigned(its, smallest) < 0) {
                    smallest = its;
                }
            }
            boolean grown = Long.compareUnsigned(smallest, stored(KeyPath.MIN_RESOLVED_TS)) > 0;
            return smallest == NONE || !grown || !isInitialized(state) || mayMissStores(state)
                    ? Change.none(null)
                    : written(KeyPath.MIN_RESOLVED_TS, smallest);
        });
    }

    /**
     * Returns whether a store whose record a recovery has lost may lead regions. PD refuses its
     * resolved TS.
     */
    private boolean mayMissStores(Scheduling state) {
        UnregisteredStores unregistered = state.recovery().unregistered();
        if (!unregistered.settled()) {
            return true;
        }
        List<UnregisteredStores.Entry> lost =
                unregistered.list().stream()
                        .filter(store ->
                                store.connected()
                                        && RecoveredRecords.mayHaveLost(
                                                cluster.records(), store.id()))
                        .toList();
        return !lost.isEmpty()
                && (lost.stream().anyMatch(store -> store.peers() > 0)
                        || !knowsAllPeers(state.cluster()));
    }

    /** Returns whether regions that cover all keys have sent a heartbeat to this PD leader. */
    private static boolean knowsAllPeers(Cluster cluster) {
        return cluster.regions().reported() == cluster.regions().size()
                && cluster.regions().coversAllKeys();
    }

    /**
     * Returns whether the store has a resolved TS: it must lead regions and must not be TiFlash.
     */
    private static boolean hasResolvedTs(Scheduling state, Store store) {
        return resolves(store)
                && state.cluster().regions().onStore(store.id()).count(Part.LEADER) > 0;
    }

    private static boolean resolves(Store store) {
        return !store.removed() && !store.info().tiflash();
    }

    /**
     * Returns whether the store leads regions or might do so, because not all regions have sent a
     * heartbeat to this PD leader yet. The persisted min resolved TS can never be lowered, so it
     * must not advance past the resolved TS of such a store.
     */
    private static boolean mayLead(Scheduling state, Store store) {
        StoreRegions regions = state.cluster().regions().onStore(store.id());
        boolean awaited = !store.hasHeartbeatInTerm() && !store.silent(state.cluster().now());
        boolean unknown =
                regions.reported() < regions.count()
                        || (store.inherited() && (awaited || !state.patrol().prepared()));
        return hasResolvedTs(state, store) || (resolves(store) && unknown);
    }

    public CompletableFuture<Long> external() {
        return cluster.query(this::external);
    }

    /** Returns the external timestamp while the leader loads the regions, which it then has. */
    public long storedExternal() {
        return stored(KeyPath.EXTERNAL_TIMESTAMP);
    }

    private long external(Scheduling state) {
        return isInitialized(state) ? stored(KeyPath.EXTERNAL_TIMESTAMP) : NONE;
    }

    /**
     * Advances the external timestamp.
     *
     * @param global the current global timestamp, which the external one must not exceed
     */
    public CompletableFuture<Void> external(long timestamp, long global) {
        if (Long.compareUnsigned(timestamp, global) > 0) {
            throw new ApiException(ClusterErrors.EXTERNAL_TIMESTAMP_AHEAD);
        }
        return cluster.change(state -> {
            if (Long.compareUnsigned(timestamp, external(state)) <= 0) {
                throw new ApiException(ClusterErrors.EXTERNAL_TIMESTAMP_BACKWARDS);
            }
            return written(KeyPath.EXTERNAL_TIMESTAMP, timestamp);
        });
    }

    /** Returns the stored min resolved TS and external timestamp above a limit, by path. */
    public Map<String, Long> above(long limit) {
        Map<String, Long> found = new LinkedHashMap<>();
        for (String path : List.of(KeyPath.MIN_RESOLVED_TS, KeyPath.EXTERNAL_TIMESTAMP)) {
            long timestamp = stored(path);
            if (Long.compareUnsigned(timestamp, limit) > 0) {
                found.put(path, timestamp);
            }
        }
        return found;
    }

    /**
     * Deletes the stored timestamps and the stores' reports that are above a limit. The right
     * values are unknown, and their writers set them again.
     */
    public CompletableFuture<Void> discardAbove(long limit) {
        return cluster.change(state -> {
            resolved.values().removeIf(ts -> Long.compareUnsigned(ts, limit) > 0);
            Change.Writes writes = new Change.Writes();
            above(limit).keySet().forEach(writes::delete);
            return writes.returning(null);
        });
    }

    private static Change<Void> written(String path, long timestamp) {
        return new Change.Writes()
                .put(path, Bytes.utf8(Long.toUnsignedString(timestamp, ClusterMetaRecords.HEX)))
                .returning(null);
    }

    private long stored(String path) {
        return ClusterMetaRecords.timestamp(cluster.records(), path);
    }

    private static boolean isInitialized(Scheduling state) {
        Cluster cluster = state.cluster();
        if (cluster.regions().size() > 1) {
            return true;
        }
        Region only = cluster.regions().at(Bytes.EMPTY);
        return only != null
                && only.pendingPeers().isEmpty()
                && only.peers().stream().filter(ClusterTimestamps::votes).count()
                        >= cluster.settings().count(Setting.MAX_REPLICAS);
    }

    private static boolean votes(Peer peer) {
        return !peer.isLearner();
    }
}
