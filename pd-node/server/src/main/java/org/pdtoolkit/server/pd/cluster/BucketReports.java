package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * Takes in how the load of a region is spread over its parts. It tells which parts are hot, no
 * more: PD hands buckets to clients only after it has read in a store's configuration that it uses
 * them, and pd-node asks stores nothing.
 *
 * <p>Thread: any; never blocks.
 */
public final class BucketReports {
    private static final int VERSIONS_MAX = 1_000_000;

    private final PdScheduling cluster;
    private final Listener listener;

    /** The newest version of each region's buckets. Thread: "regions". */
    private final Map<Long, Long> versions =
            new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
                    return size() > VERSIONS_MAX;
                }
            };

    /** Hears of each report that has buckets. Thread: "regions". */
    public interface Listener {
        /**
         * @param storeId leader of the region; 0: not known
         * @param taken else there is no such region
         * @param periodMillis for which the report counts
         */
        void reported(long storeId, boolean taken, long periodMillis);
    }

    public BucketReports(PdScheduling cluster, Listener listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    /** An older version than the known one counts for nothing, as do buckets that do not add up. */
    public void heard(Buckets buckets) {
        List<Load> loads = loads(buckets);
        if (!loads.isEmpty()) {
            // What fails, the next report makes up for.
            var unused = cluster.ask(state -> take(state, buckets, loads));
        }
    }

    private boolean take(Scheduling state, Buckets buckets, List<Load> loads) {
        long id = buckets.getRegionId();
        long version = buckets.getVersion();
        Region region = state.cluster().regions().get(id);
        Peer leader = region == null ? null : region.leader();
        listener.reported(
                leader == null ? 0 : leader.storeId(), region != null, buckets.getPeriodInMs());
        Long known = versions.get(id);
        if (region == null || (known != null && Long.compareUnsigned(version, known) < 0)) {
            return false;
        }
        versions.put(id, version);
        List<Bytes> borders = buckets.getKeysList().stream().map(RegionMessages::bytes).toList();
        state.cluster().hot().buckets().reported(id, borders, loads, buckets.getPeriodInMs());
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
