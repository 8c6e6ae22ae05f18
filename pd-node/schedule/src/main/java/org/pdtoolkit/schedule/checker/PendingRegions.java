package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;

/**
 * Tracks two sets of regions: those to recheck early, each for up to three minutes, and those for
 * which no suitable store exists.
 */
final class PendingRegions {
    static final int REGIONS_MAX = 100_000;

    private static final long KEPT_MILLIS = 180_000;

    private final Cluster cluster;

    /** The expiry time of each region to recheck, in check order. */
    private final Map<Long, Long> recheckSoon = new LinkedHashMap<>();

    private final Set<Long> waitForStore = new LinkedHashSet<>();

    private int requests;

    PendingRegions(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Queues the region for a check in every tick, because a store will soon be available. */
    void recheckSoon(long regionId) {
        requests++;
        waitForStore.remove(regionId);
        if (recheckSoon.size() < REGIONS_MAX || recheckSoon.containsKey(regionId)) {
            recheckSoon.put(regionId, cluster.now() + KEPT_MILLIS);
        }
    }

    /** Returns a counter of the calls of {@link #recheckSoon}, which may overflow. */
    int requests() {
        return requests;
    }

    /** Records that no suitable store exists. */
    void waitForStore(long regionId) {
        if (waitForStore.size() < REGIONS_MAX) {
            waitForStore.add(regionId);
        }
    }

    void stopWaiting(long regionId) {
        waitForStore.remove(regionId);
    }

    /** Removes a region from the recheck list. */
    void remove(long regionId) {
        recheckSoon.remove(regionId);
    }

    boolean isQueued(long regionId) {
        return recheckSoon.containsKey(regionId);
    }

    boolean isWaitingForStore(long regionId) {
        return waitForStore.contains(regionId);
    }

    int size() {
        return recheckSoon.size();
    }

    /** Returns the next regions to check and moves them to the end of the list. */
    List<Long> next(int limit) {
        List<Long> next = new ArrayList<>();
        Iterator<Map.Entry<Long, Long>> entries = recheckSoon.entrySet().iterator();
        Map<Long, Long> looked = new LinkedHashMap<>();
        while (entries.hasNext() && next.size() < limit) {
            Map.Entry<Long, Long> entry = entries.next();
            if (entry.getValue() > cluster.now()) {
                next.add(entry.getKey());
                looked.put(entry.getKey(), entry.getValue());
            }
            entries.remove();
        }
        recheckSoon.putAll(looked);
        return next;
    }
}
