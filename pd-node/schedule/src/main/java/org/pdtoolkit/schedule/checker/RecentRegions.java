package org.pdtoolkit.schedule.checker;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.pdtoolkit.schedule.cluster.Cluster;

/**
 * A size-bounded set of regions that recently had an event, such as a split or a merge. Entries
 * expire after a set time.
 */
final class RecentRegions {
    static final int REGIONS_MAX = 262_144;

    private final Cluster cluster;
    private final LongSupplier keptMillis;

    /** The time of each region's event, the oldest first. */
    private final Map<Long, Long> times = new LinkedHashMap<>();

    /** The time of the newest event that was evicted because the set was full. */
    private long droppedAt = Long.MIN_VALUE;

    RecentRegions(Cluster cluster, LongSupplier keptMillis) {
        this.cluster = cluster;
        this.keptMillis = keptMillis;
    }

    void add(long regionId) {
        times.remove(regionId);
        times.put(regionId, cluster.now());
        for (Iterator<Long> oldest = times.values().iterator(); oldest.hasNext(); oldest.remove()) {
            long at = oldest.next();
            if (isRecent(at)) {
                if (times.size() <= REGIONS_MAX) {
                    return;
                }
                droppedAt = at;
            }
        }
    }

    /**
     * Returns whether the region has a recent event. If entries were evicted because the set was
     * full, conservatively returns true for every region until those entries would have expired.
     */
    boolean contains(long regionId) {
        return isRecent(times.getOrDefault(regionId, droppedAt));
    }

    private boolean isRecent(long at) {
        return at > cluster.now() - keptMillis.getAsLong();
    }
}
