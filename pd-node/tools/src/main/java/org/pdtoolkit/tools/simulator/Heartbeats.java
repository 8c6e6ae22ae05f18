package org.pdtoolkit.tools.simulator;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.PeerStats;
import org.pdtoolkit.wire.pdpb.QueryStats;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;
import org.pdtoolkit.wire.pdpb.TimeInterval;

/** Builds the heartbeats of the simulated stores and regions. Used only on the simulator thread. */
final class Heartbeats {
    private static final long BYTES_PER_MIB = 1 << 20;

    /** About 10,000 keys per MiB, which assumes 100-byte rows. */
    private static final long KEYS_PER_MIB = 10_000;

    private static final long QUERIES_PER_MIB = 1_024;

    /** How long TiKV sends substitutes for the heartbeats of a Raft loop that hangs. */
    private static final long SUBSTITUTE_SECONDS_MAX = 300;

    /**
     * The largest relative error of each reported value.
     *
     * @param size of a region's size
     * @param space of a store's used space
     * @param load of the reads and writes of a region or a store
     */
    record Noise(double size, double space, double load) {}

    private final SimCluster cluster;
    private Noise noise = new Noise(0, 0, 0);
    private SplittableRandom random = new SplittableRandom(0);

    Heartbeats(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Adds uniformly distributed errors to all later heartbeats. */
    void addNoise(Noise errors, SplittableRandom source) {
        noise = errors;
        random = source;
    }

    private double error(double largest) {
        return 1 + largest * (2 * random.nextDouble() - 1);
    }

    /** Returns the region's heartbeat without a header, and starts its next interval. */
    RegionHeartbeatRequest.Builder region(SimRegion region, long now, long unixSeconds) {
        long since =
                region.lastHeartbeatSeconds == 0
                        ? unixSeconds - cluster.heartbeatSeconds()
                        : region.lastHeartbeatSeconds;
        region.lastHeartbeatSeconds = unixSeconds;
        double size = region.sizeMib * error(noise.size());
        double load = error(noise.load());
        RegionHeartbeatRequest.Builder message =
                RegionHeartbeatRequest.newBuilder()
                        .setRegion(region.meta())
                        .setLeader(region.leader())
                        .setTerm(region.term)
                        .addAllPendingPeers(region.pending())
                        .setApproximateSize(bytes(size))
                        .setApproximateKeys(keys(size))
                        .setBytesWritten(bytes(region.written * load))
                        .setKeysWritten(keys(region.written * load))
                        .setBytesRead(bytes(region.read * load))
                        .setKeysRead(keys(region.read * load))
                        .setQueryStats(queries(region.read * load, region.updated * load))
                        .setInterval(interval(since, unixSeconds));
        for (Peer peer : region.peers()) {
            long seconds = cluster.downSeconds(region, peer, now);
            if (seconds > 0) {
                message.addDownPeers(PeerStats.newBuilder().setPeer(peer).setDownSeconds(seconds));
            }
        }
        return message;
    }

    /** Returns the statistics of every running store, and starts their next interval. */
    Map<SimStore, StoreStats> stores(long now, long unixSeconds) {
        Map<Long, double[]> held = new HashMap<>();
        for (SimRegion region : cluster.regions()) {
            for (Peer peer : region.peers()) {
                double[] sums = held.computeIfAbsent(peer.getStoreId(), id -> new double[2]);
                sums[0]++;
                sums[1] += region.sizeMib;
            }
        }
        Map<SimStore, StoreStats> all = new LinkedHashMap<>();
        for (SimStore store : cluster.stores()) {
            boolean givenUp =
                    store.stalled()
                            && unixSeconds - store.lastHeartbeatSeconds > SUBSTITUTE_SECONDS_MAX;
            if (store.alive() && !givenUp) {
                double[] sums = held.getOrDefault(store.id, new double[2]);
                long used = Math.min((long) (sums[1] * error(noise.space())), store.capacityMib);
                StoreStats.Builder stats =
                        StoreStats.newBuilder()
                                .setStoreId(store.id)
                                .setStartTime((int) store.startSeconds)
                                .setCapacity(store.capacityMib * BYTES_PER_MIB)
                                .setAvailable(
                                        store.full ? 0 : (store.capacityMib - used) * BYTES_PER_MIB)
                                .setUsedSize(used * BYTES_PER_MIB)
                                .setRegionCount((int) sums[0])
                                .setIsBusy(now < store.busyUntil || store.stalled())
                                .setSlowScore(
                                        store.slow || store.slowByFile || store.stalled()
                                                ? 100
                                                : 1);
                addLoad(stats, store, unixSeconds);
                all.put(store, stats.build());
            }
        }
        return all;
    }

    private void addLoad(StoreStats.Builder stats, SimStore store, long unixSeconds) {
        double read = 0;
        for (Map.Entry<Long, Double> region : store.reads.entrySet()) {
            double mib = region.getValue() * error(noise.load());
            read += mib;
            stats.addPeerStatsBuilder()
                    .setRegionId(region.getKey())
                    .setReadBytes(bytes(mib))
                    .setReadKeys(keys(mib))
                    .setQueryStats(queries(mib, 0));
        }
        double load = error(noise.load());
        if (store.stalled()) {
            // Only the Raft loop counts writes, so a substitute heartbeat has none.
            load = 0;
        }
        long since = store.lastHeartbeatSeconds == 0 ? unixSeconds - 1 : store.lastHeartbeatSeconds;
        stats.setBytesWritten(bytes(store.written * load))
                .setKeysWritten(keys(store.written * load))
                .setBytesRead(bytes(read))
                .setKeysRead(keys(read))
                .setQueryStats(queries(read, store.updated * load))
                .setInterval(interval(since, unixSeconds));
        store.reads.clear();
        store.written = 0;
        store.updated = 0;
        if (!store.stalled()) {
            store.lastHeartbeatSeconds = unixSeconds;
        }
    }

    private static long bytes(double mib) {
        return (long) (mib * BYTES_PER_MIB);
    }

    private static long keys(double mib) {
        return (long) (mib * KEYS_PER_MIB);
    }

    private static QueryStats.Builder queries(double readMib, double updatedMib) {
        return QueryStats.newBuilder()
                .setGet((long) (readMib * QUERIES_PER_MIB))
                .setPut((long) (updatedMib * QUERIES_PER_MIB));
    }

    private static TimeInterval.Builder interval(long from, long until) {
        return TimeInterval.newBuilder().setStartTimestamp(from).setEndTimestamp(until);
    }
}
