package org.pdtoolkit.cluster.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.RegionStateCounts;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionQuery;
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
    /** The regions that one task checks, while heartbeats wait. */
    private static final int REGIONS_PER_TASK = 1_000;

    /** The stores whose hot peers, up to 1,000 each, one task copies. */
    private static final int STORES_PER_TASK = 8;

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
    public record HotStore(long storeId, Loads rates, Loads hotRates, List<PeerLoad> peers) {
        /** Returns a copy that lists other peers, with the same totals. */
        public HotStore with(List<PeerLoad> listed) {
            return new HotStore(storeId, rates, hotRates, listed);
        }
    }

    /** Selects the read or write load of all hot peers, or of the hot leaders only. */
    public record HotList(Traffic traffic, boolean leadersOnly) {}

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

    /** Returns a query on a snapshot. Run it on another thread, because it scans the regions. */
    public CompletableFuture<RegionQuery> query(RegionFilter filter, boolean reportsAreDue) {
        return filter.checks().isEmpty()
                ? CompletableFuture.completedFuture(RegionQuery.of(cluster.regions(), filter))
                : cluster.query(state -> RegionQuery.of(state.cluster(), filter, reportsAreDue));
    }

    /** Checks the regions of a span, in tasks between which heartbeats are handled. */
    public CompletableFuture<ReplicationState> replicationState(KeySpan span) {
        ReplicationScan scan = new ReplicationScan(span);
        return cluster.inSteps(scan::checkSome).thenApply(done -> scan.result);
    }

    private static final class ReplicationScan {
        private KeySpan left;
        private ReplicationState result = ReplicationState.REPLICATED;

        ReplicationScan(KeySpan span) {
            left = span;
        }

        /** Returns whether regions are left to check. */
        boolean checkSome(Scheduling state) {
            List<Region> some = state.cluster().regions().scan(left, REGIONS_PER_TASK);
            for (Region region : some) {
                if (!Replicas.fullyReplicated(state.cluster(), region)) {
                    if (state.patrol().check().waitsForStores(region.id())) {
                        result = ReplicationState.PENDING;
                        return false;
                    }
                    result = ReplicationState.INPROGRESS;
                }
            }
            if (some.size() < REGIONS_PER_TASK) {
                return false;
            }
            Bytes reached = some.getLast().endKey();
            if (reached.isEmpty() || !left.contains(reached)) {
                return false;
            }
            left = new KeySpan(reached, left.end());
            return true;
        }
    }

    /**
     * Returns the given store ids, or all if the list is empty, in id order. Fails if a store does
     * not exist.
     */
    public CompletableFuture<List<Long>> storeIds(List<Long> wanted) {
        return cluster.query(state -> {
            for (long id : wanted) {
                if (state.cluster().stores().get(id) == null) {
                    throw new ApiException(RequestErrors.STORE_UNKNOWN, Long.toUnsignedString(id));
                }
            }
            Set<Long> selected = Set.copyOf(wanted);
            return state.cluster().stores().all().stream()
                    .map(Store::id)
                    .filter(id -> selected.isEmpty() || selected.contains(id))
                    .toList();
        });
    }

    /**
     * Passes the hot peers of the stores to {@code action}, in tasks between which heartbeats are
     * handled. Omits stores that cannot have any.
     *
     * @param action runs on the "regions" thread, and should keep only what it needs
     */
    public CompletableFuture<Void> forEachHotStore(
            HotList list, List<Long> storeIds, Consumer<HotStore> action) {
        Iterator<Long> ids = storeIds.iterator();
        return cluster.inSteps(state -> {
            List<Store> some = nextStores(state, ids);
            HotPeers hot = state.cluster().hot();
            List<StoreLoad> loads =
                    list.leadersOnly()
                            ? hot.leaderLoads(list.traffic(), some)
                            : hot.peerLoads(list.traffic(), some);
            loads.forEach(load -> action.accept(hotStore(state.cluster(), load)));
            return ids.hasNext();
        });
    }

    /** Takes the stores for one task, and skips those that were deleted meanwhile. */
    private static List<Store> nextStores(Scheduling state, Iterator<Long> ids) {
        List<Store> some = new ArrayList<>();
        while (ids.hasNext() && some.size() < STORES_PER_TASK) {
            Optional.ofNullable(state.cluster().stores().get(ids.next())).ifPresent(some::add);
        }
        return some;
    }

    private static HotStore hotStore(Cluster cluster, StoreLoad load) {
        List<PeerLoad> peers =
                load.peers().stream()
                        .sorted(Comparator.comparingLong(HotPeer::regionId))
                        .map(peer -> peerLoad(cluster, peer))
                        .toList();
        return new HotStore(load.store().id(), load.rates(), load.hotRates(), peers);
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
        return cluster.query(state -> {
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
        HotLoads all = new HotLoads(new TreeMap<>(), new HashMap<>());
        return storeIds(List.of())
                .thenCompose(ids -> {
                    Iterator<Long> left = ids.iterator();
                    return cluster.inSteps(state -> {
                        addLoads(all, state.cluster(), nextStores(state, left), engine);
                        return left.hasNext();
                    });
                })
                .thenApply(done -> all);
    }

    private static void addLoads(HotLoads to, Cluster cluster, List<Store> stores, String engine) {
        boolean all = !engine.equals("tikv") && !engine.equals("tiflash");
        for (Store store : stores) {
            String storeEngine = store.info().tiflash() ? "tiflash" : "tikv";
            if (all || storeEngine.equals(engine)) {
                to.engines().put(store.id(), storeEngine);
            }
        }

        for (Traffic traffic : Traffic.values()) {
            for (StoreLoad store : cluster.hot().peerLoads(traffic, stores)) {
                for (HotPeer hot : store.peers()) {
                    to.loads()
                            .put(new PeerKey(traffic, hot.regionId(), hot.storeId()), hot.loads());
                }
            }
        }
    }
}
