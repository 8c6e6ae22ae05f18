package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The last operator of each region that has ended, for ten minutes. */
final class OperatorRecords {
    private static final long KEPT_MILLIS = 600_000;

    /** Requests can name any number of regions, including ones that do not exist. */
    static final int RECORDS_MAX = 100_000;

    /** The oldest first. */
    private final Map<Long, Operator> byRegion = new LinkedHashMap<>();

    void put(Operator ended) {
        byRegion.remove(ended.regionId());
        byRegion.put(ended.regionId(), ended);
        if (byRegion.size() > RECORDS_MAX) {
            byRegion.remove(byRegion.keySet().iterator().next());
        }
    }

    /** Null when there is none. */
    Operator get(long regionId, long now) {
        forgetOld(now);
        return byRegion.get(regionId);
    }

    List<Operator> since(long from, long now) {
        forgetOld(now);
        List<Operator> found = new ArrayList<>();
        for (Operator operator : byRegion.values()) {
            if (operator.endedAt() >= from) {
                found.add(operator);
            }
        }
        return found;
    }

    void forgetOld(long now) {
        Iterator<Operator> oldest = byRegion.values().iterator();
        while (oldest.hasNext() && now - oldest.next().endedAt() >= KEPT_MILLIS) {
            oldest.remove();
        }
    }
}
