package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreReadStats;
import org.pdtoolkit.schedule.store.StoreReadStats.PeerReads;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Simulates client reads and writes, reported through store heartbeats every ten seconds and region
 * heartbeats every minute. The load follows the peers when they move.
 */
final class Workload {
    private static final int STORE_SECONDS = 10;
    private static final int REGION_SECONDS = 60;
    private static final long GIB = 1L << 30;

    /** The rates per second, keyed by region id. */
    final Map<Long, Loads> reads = new TreeMap<>();

    final Map<Long, Loads> writes = new TreeMap<>();

    /** Fixed rates that a store reports regardless of its regions' load. */
    final Map<Long, Loads> fixedReads = new HashMap<>();

    final Map<Long, Loads> fixedWrites = new HashMap<>();

    private final Cluster cluster;
    private long seconds;

    Workload(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Advances the clock and calls {@code eachSecond} once per simulated second. */
    void run(long howLong, Runnable eachSecond) {
        for (long until = seconds + howLong; seconds < until; ) {
            seconds++;
            cluster.now(cluster.now() + 1_000);
            if (seconds % REGION_SECONDS == 0) {
                writes.keySet().forEach(this::reportRegion);
            }
            if (seconds % STORE_SECONDS == 0) {
                cluster.stores().all().forEach(this::reportStore);
            }
            eachSecond.run();
        }
    }

    private void reportRegion(long id) {
        Region region = cluster.regions().get(id);
        Loads amounts = writes.get(id).times(REGION_SECONDS);
        RegionFlow known = region.flow();
        RegionFlow flow =
                new RegionFlow(
                        known.sizeMib(),
                        known.keys(),
                        (long) amounts.bytes(),
                        (long) amounts.keys(),
                        0,
                        0,
                        (long) amounts.queries(),
                        0,
                        REGION_SECONDS,
                        (long) amounts.queries(),
                        0,
                        0);
        Region report = region.toBuilder().flow(flow).build();
        cluster.regions().put(report);
        cluster.hot().onRegionHeartbeat(report);
    }

    /** Returns the total read or write load of a store's peers. */
    Loads on(long storeId, boolean written) {
        Loads sum = Loads.NONE;
        for (Map.Entry<Long, Loads> entry : (written ? writes : reads).entrySet()) {
            Region region = cluster.regions().get(entry.getKey());
            boolean here =
                    written ? region.peerOn(storeId) != null : region.leader().storeId() == storeId;
            sum = here ? sum.plus(entry.getValue()) : sum;
        }
        return sum;
    }

    /** Returns the store's write query rate. Only leaders serve write queries. */
    private double writtenQueries(long storeId) {
        double sum = 0;
        for (Map.Entry<Long, Loads> entry : writes.entrySet()) {
            Peer leader = cluster.regions().get(entry.getKey()).leader();
            sum += leader.storeId() == storeId ? entry.getValue().queries() : 0;
        }
        return sum;
    }

    private void reportStore(Store store) {
        long id = store.id();
        Loads read = fixedReads.getOrDefault(id, on(id, false));
        Loads written = fixedWrites.getOrDefault(id, on(id, true));
        double queries = fixedWrites.containsKey(id) ? written.queries() : writtenQueries(id);
        List<PeerReads> peers = new ArrayList<>();
        reads.forEach((region, rate) -> {
            if (cluster.regions().get(region).leader().storeId() == id) {
                Loads amounts = rate.times(STORE_SECONDS);
                peers.add(
                        new PeerReads(
                                region,
                                (long) amounts.bytes(),
                                (long) amounts.keys(),
                                (long) amounts.queries(),
                                (long) rate.cpu()));
            }
        });
        StoreStats stats =
                new StoreStats(
                        100 * GIB,
                        90 * GIB,
                        10 * GIB,
                        0,
                        0,
                        0,
                        false,
                        false,
                        0,
                        Map.of(),
                        (long) written.bytes() * STORE_SECONDS,
                        (long) written.keys() * STORE_SECONDS,
                        (long) read.bytes() * STORE_SECONDS,
                        (long) read.keys() * STORE_SECONDS,
                        (long) (read.queries() + queries) * STORE_SECONDS,
                        0,
                        STORE_SECONDS);
        StoreReadStats more =
                new StoreReadStats((long) read.queries() * STORE_SECONDS, (long) read.cpu(), peers);
        store.heartbeat(stats.with(more), cluster.now());
        cluster.hot().onStoreHeartbeat(id, stats.with(more));
    }
}
