package org.pdtoolkit.cluster.region;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.hot.HotBuckets.Load;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.metapb.BucketStats;
import org.pdtoolkit.wire.metapb.Buckets;

/**
 * Handles {@code ReportBuckets}: caches the bucket boundaries with the region, for clients, and
 * passes the load of each bucket to the hot region statistics.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class BucketReports {
    /**
     * Maximum number of bucket reports queued for the "regions" thread. Further reports are
     * dropped; stores resend every 10 s.
     */
    static final int WAITING_MAX = 16_384;

    /**
     * Maximum number of bucket boundary keys in one report. A 10 GiB region has about 200 with
     * TiKV's defaults.
     */
    static final int KEYS_MAX = 16_384;

    private final PdScheduling cluster;
    private final Listener listener;
    private final AtomicInteger waiting = new AtomicInteger();

    /** Listener for valid bucket reports. Called on the "regions" thread. */
    public interface Listener {
        /**
         * @param storeId the store of the region's leader, or 0 if unknown
         * @param taken whether the report was accepted; false if the region does not exist
         * @param periodMillis the period that the report covers
         */
        void reported(long storeId, boolean taken, long periodMillis);
    }

    public BucketReports(PdScheduling cluster, Listener listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    /**
     * Processes a bucket report from a store. Ignores the report if it is older than the cached
     * buckets or its keys are not ascending.
     */
    public void onReport(Buckets buckets) {
        if (buckets.getKeysCount() < 2 || buckets.getKeysCount() > KEYS_MAX) {
            return;
        }
        List<Bytes> keys = RegionMessages.keys(buckets.getKeysList());
        if (!ascending(keys)) {
            return;
        }
        if (waiting.incrementAndGet() > WAITING_MAX) {
            waiting.decrementAndGet();
            return;
        }
        List<Load> loads = loads(buckets);
        // A failure is ignored, because the region's next bucket report replaces this one.
        var unused =
                cluster.query(state -> apply(state, buckets, keys, loads))
                        .whenComplete((taken, failure) -> waiting.decrementAndGet());
    }

    /**
     * Returns whether the bucket keys are in ascending order. The last key may be empty, which
     * stands for the end of the key space.
     */
    private static boolean ascending(List<Bytes> keys) {
        int end = keys.getLast().isEmpty() ? keys.size() - 1 : keys.size();
        return IntStream.range(1, end).allMatch(i -> keys.get(i - 1).compareTo(keys.get(i)) < 0);
    }

    private boolean apply(Scheduling state, Buckets buckets, List<Bytes> keys, List<Load> loads) {
        Region region = state.cluster().regions().get(buckets.getRegionId());
        Peer leader = region == null ? null : region.leader();
        listener.reported(
                leader == null ? 0 : leader.storeId(), region != null, buckets.getPeriodInMs());
        if (region == null) {
            return false;
        }
        int newer = Long.compareUnsigned(buckets.getVersion(), region.details().bucketVersion());
        if (newer < 0) {
            return false;
        }
        if (newer > 0 || region.details().buckets().isEmpty()) {
            state.cluster().regions().putBuckets(region, buckets.getVersion(), keys);
        }
        state.cluster().hot().buckets().reported(region.id(), keys, loads, buckets.getPeriodInMs());
        return true;
    }

    private static List<Load> loads(Buckets buckets) {
        BucketStats stats = buckets.getStats();
        int count = buckets.getKeysCount() - 1;
        List<Load> loads = new ArrayList<>(Math.max(0, count));
        for (int i = 0; i < count; i++) {
            Loads reads =
                    new Loads(
                            at(stats.getReadBytesList(), i),
                            at(stats.getReadKeysList(), i),
                            at(stats.getReadQpsList(), i),
                            0);
            Loads writes =
                    new Loads(
                            at(stats.getWriteBytesList(), i),
                            at(stats.getWriteKeysList(), i),
                            at(stats.getWriteQpsList(), i),
                            0);
            loads.add(new Load(reads, writes));
        }
        return loads;
    }

    private static long at(List<Long> amounts, int index) {
        return index < amounts.size() ? amounts.get(index) : 0;
    }
}
