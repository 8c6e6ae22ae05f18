package org.pdtoolkit.cluster.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.RegionStateCounts;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Takes snapshots of the region and hot spot statistics, which only the "regions" thread may read.
 * The results can be used on any thread.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class RegionStatistics {
    private final PdScheduling cluster;

    /** How far the regions of a key range are replicated. The names are PD's. */
    public enum ReplicationState {
        /** Every region is fully replicated. */
        REPLICATED,
        /** At least one region is waiting for a store that can receive a replica. */
        PENDING,
        INPROGRESS
    }

    /**
     * The statistics of one hot peer.
     *
     * @param stores the stores of all peers of the region
     * @param updatedAt the time of the last update, in monotonic milliseconds
     */
    public record PeerLoad(
            long regionId,
            long storeId,
            List<Long> stores,
            boolean leader,
            boolean learner,
            int hotDegree,
            int antiCount,
            Loads rates,
            long updatedAt) {}

    /**
     * The hot peers of one store, ordered by region id.
     *
     * @param rates the load of the whole store
     * @param hotRates the total load of the hot peers
     */
    public record HotStore(long storeId, Loads rates, Loads hotRates, List<PeerLoad> peers) {}

    /**
     * The hot peers grouped by store: {@code asPeer} includes all hot peers, and {@code asLeader}
     * only the leaders.
     */
    public record HotRegions(List<HotStore> asPeer, List<HotStore> asLeader) {}

    /** The current read and write rates of one store. */
    public record StoreRates(long storeId, Loads reads, Loads writes) {}

    /** Identifies the read or write load of one peer. */
    public record PeerKey(Traffic traffic, long regionId, long storeId) {}

    /**
     * The load of all hot peers.
     *
     * @param engines the engine of each selected store, by store id
     */
    public record HotLoads(Map<Long, String> engines, Map<PeerKey, Loads> loads) {}

    public RegionStatistics(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns a snapshot for finding regions by state, such as regions with missing or down peers.
     */
    public CompletableFuture<RegionStateCounts> survey() {
        return cluster.query(state -> RegionStateCounts.of(state.cluster()));
    }

    public CompletableFuture<ReplicationState> replicationState(KeySpan span) {
        return cluster.query(state -> replicationState(state, span));
    }

    private static ReplicationState replicationState(Scheduling state, KeySpan span) {
        ReplicationState result = ReplicationState.REPLICATED;
        for (Region region : state.cluster().regions().scan(span, 0)) {
            if (!Replicas.fullyReplicated(state.cluster(), region)) {
                if (state.patrol().check().waitsForStores(region.id())) {
                    return ReplicationState.PENDING;
                }
                result = ReplicationState.INPROGRESS;
            }
        }
        return result;
    }

    /**
     * Returns the hot peers of the given stores, or of all stores if the list is empty. Fails if a
     * store does not exist.
     */
    public CompletableFuture<HotRegions> hotRegions(Traffic traffic, List<Long> storeIds) {
        return cluster.query(state -> hotRegions(state.cluster(), traffic, storeIds));
    }

    private static HotRegions hotRegions(Cluster cluster, Traffic traffic, List<Long> storeIds) {
        for (long id : storeIds) {
            if (cluster.stores().get(id) == null) {
                throw new ApiException(RequestErrors.STORE_UNKNOWN, Long.toUnsignedString(id));
            }
        }
        return new HotRegions(
                hotStores(cluster, cluster.hot().peerLoads(traffic), storeIds),
                hotStores(cluster, cluster.hot().leaderLoads(traffic), storeIds));
    }

    private static List<HotStore> hotStores(
            Cluster cluster, List<StoreLoad> loads, List<Long> storeIds) {
        List<HotStore> stores = new ArrayList<>();
        for (StoreLoad load : loads) {
            long id = load.store().id();
            if (storeIds.isEmpty() || storeIds.contains(id)) {
                List<PeerLoad> peers =
                        load.peers().stream()
                                .sorted(Comparator.comparingLong(HotPeer::regionId))
                                .map(peer -> peerLoad(cluster, peer))
                                .toList();
                stores.add(new HotStore(id, load.rates(), load.hotRates(), peers));
            }
        }
        return stores;
    }

    private static PeerLoad peerLoad(Cluster cluster, HotPeer hot) {
        Region region = cluster.regions().get(hot.regionId());
        Peer peer = region == null ? null : region.peerOn(hot.storeId());
        return new PeerLoad(
                hot.regionId(),
                hot.storeId(),
                hot.stores(),
                hot.leads(),
                peer != null && peer.isLearner(),
                hot.degree(),
                hot.antiCount(),
                hot.loads(),
                hot.updatedAt());
    }

    /** Returns the rates of all stores that have not been removed. */
    public CompletableFuture<List<StoreRates>> storeRates() {
        return cluster.query(state -> storeRates(state.cluster()));
    }

    private static List<StoreRates> storeRates(Cluster cluster) {
        List<StoreRates> rates = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            if (!store.removed()) {
                Loads reads = cluster.hot().rates(Traffic.READ, store);
                Loads writes = cluster.hot().rates(Traffic.WRITE, store);
                rates.add(new StoreRates(store.id(), reads, writes));
            }
        }
        return rates;
    }

    /**
     * Returns the buckets whose hot degree reaches {@code hot-region-cache-hits-threshold}, by
     * region id.
     */
    public CompletableFuture<Map<Long, List<HotBuckets.Bucket>>> hotBuckets() {
        return cluster.query(
                state -> {
                    Settings settings = state.cluster().settings();
                    long threshold = settings.count(Setting.HOT_REGION_CACHE_HITS_THRESHOLD);
                    return state.cluster().hot().buckets().all(threshold);
                });
    }

    /**
     * Returns the read and write load of each hot peer, and the engine of each selected store.
     *
     * @param engine selects the stores by engine, {@code tikv} or {@code tiflash}; any other value
     *     selects all stores
     */
    public CompletableFuture<HotLoads> hotLoads(String engine) {
        return cluster.query(state -> hotLoads(state.cluster(), engine));
    }

    private static HotLoads hotLoads(Cluster cluster, String engine) {
        boolean all = !engine.equals("tikv") && !engine.equals("tiflash");
        Map<Long, String> engines = new TreeMap<>();
        for (Store store : cluster.stores().all()) {
            String storeEngine = store.info().tiflash() ? "tiflash" : "tikv";
            if (all || storeEngine.equals(engine)) {
                engines.put(store.id(), storeEngine);
            }
        }
        Map<PeerKey, Loads> loads = new HashMap<>();
        for (Traffic traffic : Traffic.values()) {
            for (StoreLoad store : cluster.hot().peerLoads(traffic)) {
                for (HotPeer hot : store.peers()) {
                    loads.put(new PeerKey(traffic, hot.regionId(), hot.storeId()), hot.loads());
                }
            }
        }
        return new HotLoads(engines, loads);
    }
}
