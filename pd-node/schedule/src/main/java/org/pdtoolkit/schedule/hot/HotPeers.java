package org.pdtoolkit.schedule.hot;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreKind;
import org.pdtoolkit.schedule.store.StoreReadStats.PeerReads;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Tracks hot peers and the load of each store. Writes come from region heartbeats, and reads from
 * store heartbeats.
 *
 * <p>Only the hot region scheduler moves hot regions; other scheduling skips them.
 *
 * <p>Not thread-safe; use this class and the objects that it returns only on the "regions" thread.
 */
public final class HotPeers {
    /** The minimum heartbeat interval that gives a meaningful rate. */
    private static final long INTERVAL_SECONDS_MIN = 3;

    /**
     * The minimum cache capacity per store. The scheduler's {@code max-peer-number} can raise it.
     */
    private static final int KEPT_MIN = 1_000;

    private static final long CLEANUP_MILLIS = 30_000;

    private final RegionIndex regions;
    private final StoreTable stores;
    private final Supplier<Settings> settings;
    private final LongSupplier now;
    private final HotBuckets buckets;
    private final Map<Traffic, HotPeerCache> caches = new EnumMap<>(Traffic.class);
    private final Map<Long, StoreRates> rates = new HashMap<>();
    private long cleanedUpAt;

    /**
     * @param now the monotonic clock, in milliseconds
     */
    public HotPeers(
            RegionIndex regions, StoreTable stores, Supplier<Settings> settings, LongSupplier now) {
        this.regions = Objects.requireNonNull(regions, "regions");
        this.stores = Objects.requireNonNull(stores, "stores");
        this.settings = Objects.requireNonNull(settings, "settings");
        this.now = Objects.requireNonNull(now, "now");
        buckets = new HotBuckets(now);
        for (Traffic traffic : Traffic.values()) {
            caches.put(traffic, new HotPeerCache(traffic, KEPT_MIN));
        }
    }

    /** Returns the hot bucket cache. */
    public HotBuckets buckets() {
        return buckets;
    }

    /**
     * Sets the number of hot peers to cache per store.
     *
     * @param peers the capacity; values below 1,000 count as 1,000
     */
    public void setCapacity(int peers) {
        caches.values().forEach(cache -> cache.setCapacity(Math.max(KEPT_MIN, peers)));
    }

    /**
     * Processes a region heartbeat. Must be called for every heartbeat, even if the region's
     * metadata is unchanged.
     */
    public void onRegionHeartbeat(Region region) {
        caches.get(Traffic.READ).removeStalePeers(region);
        caches.get(Traffic.WRITE).removeStalePeers(region);
        RegionFlow flow = region.flow();
        if (flow.intervalSeconds() >= INTERVAL_SECONDS_MIN) {
            Loads written =
                    new Loads(flow.writtenBytes(), flow.writtenKeys(), flow.writtenQueries(), 0);
            caches.get(Traffic.WRITE)
                    .report(
                            region,
                            region.peers(),
                            written,
                            flow.intervalSeconds(),
                            now.getAsLong());
        }
    }

    /** Processes a store heartbeat. */
    public void onStoreHeartbeat(long storeId, StoreStats stats) {
        if (!alive(storeId)) {
            return;
        }
        long time = now.getAsLong();
        long seconds = stats.intervalSeconds();
        StoreRates store = rates.computeIfAbsent(storeId, id -> new StoreRates());
        store.sample(regions.onStore(storeId), time);
        if (seconds >= INTERVAL_SECONDS_MIN) {
            store.add(stats);
            HotPeerCache reads = caches.get(Traffic.READ);
            Set<Long> reported = new HashSet<>();
            for (PeerReads read : stats.reads().hottest()) {
                double cpu = (double) read.cpuPercent() * seconds;
                Loads amounts = new Loads(read.bytes(), read.keys(), read.queries(), cpu);
                if (reads.ignores(read.regionId(), amounts, seconds)) {
                    continue;
                }
                reported.add(read.regionId());
                Region region = regions.get(read.regionId());
                Peer peer = region == null ? null : region.peerOn(storeId);
                if (peer != null) {
                    reads.report(region, List.of(peer), amounts, seconds, time);
                }
            }
            reads.coolUnreported(storeId, reported, seconds, time);
        }
        if (time - cleanedUpAt >= CLEANUP_MILLIS) {
            cleanedUpAt = time;
            caches.values().forEach(cache -> cache.cleanUp(this::alive, time));
            rates.keySet().removeIf(id -> !alive(id));
            buckets.removeExpired();
        }
    }

    private boolean alive(long storeId) {
        Store store = stores.get(storeId);
        return store != null && !store.removed();
    }

    private long degreeMin() {
        return settings.get().count(Setting.HOT_REGION_CACHE_HITS_THRESHOLD);
    }

    /**
     * Returns whether any peer of the region has been hot for reads or writes over several
     * heartbeats.
     */
    public boolean hot(long regionId) {
        long least = degreeMin();
        return caches.get(Traffic.WRITE).hot(regionId, least)
                || caches.get(Traffic.READ).hot(regionId, least);
    }

    /** Returns the peer's statistics, or null if the peer is not hot. */
    public HotPeer peer(Traffic traffic, long regionId, long storeId) {
        return caches.get(traffic).get(regionId, storeId);
    }

    /** Returns the store's peers that have been hot for minutes, and not merged away since. */
    private List<HotPeer> steadyPeers(Traffic traffic, long storeId, boolean leadersOnly) {
        // Scale the minimum hot degree by the heartbeats per minute. Reads are reported more often
        // than writes, but must stay hot for the same time.
        long least = degreeMin() * traffic.perMinute();
        return caches.get(traffic).on(storeId).stream()
                .filter(p -> (p.leads() || !leadersOnly) && p.steady(least))
                .filter(p -> regions.get(p.regionId()) != null)
                .toList();
    }

    /** Returns the number of cached hot peers of the store. */
    public int count(Traffic traffic, long storeId) {
        return caches.get(traffic).on(storeId).size();
    }

    /**
     * Returns the rates at which a peer of the store becomes hot. They exceed the minimum rates if
     * the store has many hot peers.
     */
    public Loads thresholds(Traffic traffic, long storeId) {
        return caches.get(traffic).thresholds(storeId, now.getAsLong());
    }

    /** Returns the store's read or write rates, or zero rates if it has sent no heartbeat. */
    public Loads rates(Traffic traffic, Store store) {
        StoreRates known = rates.get(store.id());
        if (known == null) {
            return Loads.NONE;
        }
        Loads reported = known.get(traffic);
        if (traffic == Traffic.WRITE && store.info().tiflash()) {
            // TiFlash's own write statistics differ from those of its regions, so use the sum over
            // its regions.
            Loads summed = known.writesOfRegions();
            return new Loads(summed.bytes(), summed.keys(), reported.queries(), 0);
        }
        return reported;
    }

    /**
     * Returns each store's load over all its peers, in store id order. Omits removed stores and
     * TiFlash compute nodes.
     */
    public List<StoreLoad> peerLoads(Traffic traffic) {
        return peerLoads(traffic, stores.all());
    }

    /** Like {@link #peerLoads(Traffic)}, for some of the stores. */
    public List<StoreLoad> peerLoads(Traffic traffic, Iterable<Store> selected) {
        List<StoreLoad> loads = new ArrayList<>();
        for (Store store : selected) {
            if (store.removed() || store.info().kind() == StoreKind.TIFLASH_COMPUTE) {
                continue;
            }
            Loads all = rates(traffic, store);
            Loads counted = all;
            if (traffic == Traffic.WRITE) {
                // Count no queries in this write load: it includes followers, which serve no
                // queries.
                counted = new Loads(all.bytes(), all.keys(), 0, 0);
            } else if (store.info().tiflash()) {
                counted = Loads.NONE;
            }
            loads.add(new StoreLoad(store, counted, steadyPeers(traffic, store.id(), false)));
        }
        return loads;
    }

    /**
     * Returns each store's leader load, in store id order. Omits removed stores, TiFlash stores,
     * and stores whose leader transfers are paused.
     */
    public List<StoreLoad> leaderLoads(Traffic traffic) {
        return leaderLoads(traffic, stores.all());
    }

    /** Like {@link #leaderLoads(Traffic)}, for some of the stores. */
    public List<StoreLoad> leaderLoads(Traffic traffic, Iterable<Store> selected) {
        List<StoreLoad> loads = new ArrayList<>();
        for (Store store : selected) {
            boolean closed = store.leaderInPaused() || store.leaderOutPaused();
            if (store.removed() || store.info().tiflash() || closed) {
                continue;
            }
            List<HotPeer> leaders = steadyPeers(traffic, store.id(), true);
            Loads all = rates(traffic, store);
            if (traffic == Traffic.WRITE) {
                // Count only the writes of the store's hot leaders. The store also writes as a
                // follower, but those writes cost less.
                Loads led = StoreLoad.sum(leaders);
                all = new Loads(led.bytes(), led.keys(), all.queries(), 0);
            }
            loads.add(new StoreLoad(store, all, leaders));
        }
        return loads;
    }
}
