package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the most recently ended operator of each region for ten minutes. */
final class OperatorRecords {
    private static final long KEPT_MILLIS = 600_000;

    /**
     * The maximum number of ended operators to keep. The limit bounds memory, because requests can
     * name any number of regions, even nonexistent ones.
     */
    static final int RECORDS_MAX = 100_000;

    /** Ended operators by region id, oldest first. */
    private final Map<Long, Operator> byRegion = new LinkedHashMap<>();

    void put(Operator ended) {
        byRegion.remove(ended.regionId());
        byRegion.put(ended.regionId(), ended);
        if (byRegion.size() > RECORDS_MAX) {
            byRegion.remove(byRegion.keySet().iterator().next());
        }
    }

    /** Returns the region's last ended operator, or null if there is none. */
    Operator get(long regionId, long now) {
        removeExpired(now);
        return byRegion.get(regionId);
    }

    List<Operator> since(long from, long now) {
        removeExpired(now);
        List<Operator> found = new ArrayList<>();
        for (Operator operator : byRegion.values()) {
            if (operator.endedAt() >= from) {
                found.add(operator);
            }
        }
        return found;
    }

    void removeExpired(long now) {
        Iterator<Operator> oldest = byRegion.values().iterator();
        while (oldest.hasNext() && now - oldest.next().endedAt() >= KEPT_MILLIS) {
            oldest.remove();
        }
    }
}
