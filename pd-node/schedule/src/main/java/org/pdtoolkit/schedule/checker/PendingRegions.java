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
final class PendingRegions implements Waiting {
    static final int REGIONS_MAX = 100_000;

    private static final long KEPT_MILLIS = 180_000;

    private final Cluster cluster;

    /** The expiry time of each region to recheck, in check order. */
    private final Map<Long, Long> soon = new LinkedHashMap<>();

    private final Set<Long> forStores = new LinkedHashSet<>();

    PendingRegions(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void soon(long regionId) {
        forStores.remove(regionId);
        if (soon.size() < REGIONS_MAX || soon.containsKey(regionId)) {
            soon.put(regionId, cluster.now() + KEPT_MILLIS);
        }
    }

    @Override
    public void forStores(long regionId) {
        if (forStores.size() < REGIONS_MAX) {
            forStores.add(regionId);
        }
    }

    @Override
    public void noLonger(long regionId) {
        forStores.remove(regionId);
    }

    /** Removes a region from the recheck list. */
    void remove(long regionId) {
        soon.remove(regionId);
    }

    boolean isSoon(long regionId) {
        return soon.containsKey(regionId);
    }

    boolean isForStores(long regionId) {
        return forStores.contains(regionId);
    }

    int size() {
        return soon.size();
    }

    /** Returns the next regions to check and moves them to the end of the list. */
    List<Long> next(int limit) {
        List<Long> next = new ArrayList<>();
        Iterator<Map.Entry<Long, Long>> entries = soon.entrySet().iterator();
        Map<Long, Long> looked = new LinkedHashMap<>();
        while (entries.hasNext() && next.size() < limit) {
            Map.Entry<Long, Long> entry = entries.next();
            if (entry.getValue() > cluster.now()) {
                next.add(entry.getKey());
                looked.put(entry.getKey(), entry.getValue());
            }
            entries.remove();
        }
        soon.putAll(looked);
        return next;
    }
}
