package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;

/**
 * A priority queue of regions that lack voters, ordered by the number of missing voters. These
 * regions are checked before all others.
 */
final class PriorityRegions {
    private static final int REGIONS_MAX = 1_280;

    /**
     * The increment of the recheck delay, in units of {@code patrol-region-interval}. A region's
     * delay grows by this amount after each check that finds the same number of voters missing.
     */
    private static final long WAIT_INTERVALS = 10;

    /**
     * A queued region.
     *
     * @param looks the number of checks since the number of missing voters last changed
     */
    private record Entry(long regionId, int missing, int looks, long lookedAt) {}

    private final Cluster cluster;
    private final Map<Long, Entry> entries = new HashMap<>();
    private final TreeSet<Entry> byUrgency =
            new TreeSet<>(
                    Comparator.comparingInt(Entry::missing)
                            .reversed()
                            .thenComparing(Entry::regionId, Long::compareUnsigned));

    PriorityRegions(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Records the number of missing voters after a check.
     *
     * @param missing the number of missing voters; 0 or less removes the region
     */
    void update(long regionId, int missing) {
        Entry old = entries.isEmpty() ? null : entries.get(regionId);
        if (missing <= 0) {
            remove(regionId);
            return;
        }
        int looks = old != null && old.missing == missing ? old.looks + 1 : 1;
        remove(regionId);
        if (byUrgency.size() >= REGIONS_MAX) {
            if (byUrgency.last().missing >= missing) {
                return;
            }
            remove(byUrgency.last().regionId);
        }
        Entry entry = new Entry(regionId, missing, looks, cluster.now());
        entries.put(regionId, entry);
        byUrgency.add(entry);
    }

    void remove(long regionId) {
        Entry old = entries.isEmpty() ? null : entries.remove(regionId);
        if (old != null) {
            byUrgency.remove(old);
        }
    }

    /** Returns all region ids, most urgent first. */
    List<Long> all() {
        return byUrgency.stream().map(Entry::regionId).toList();
    }

    /** Returns up to {@code limit} regions whose backoff has elapsed. */
    List<Long> due(int limit) {
        long interval = cluster.settings().millis(Setting.PATROL_REGION_INTERVAL);
        List<Long> due = new ArrayList<>();
        for (Entry entry : byUrgency) {
            if (due.size() == limit) {
                break;
            }
            if (entry.lookedAt + entry.looks * WAIT_INTERVALS * interval < cluster.now()) {
                due.add(entry.regionId);
            }
        }
        return due;
    }
}
