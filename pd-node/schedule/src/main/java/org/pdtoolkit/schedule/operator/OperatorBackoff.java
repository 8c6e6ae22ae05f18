package org.pdtoolkit.schedule.operator;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.units.Backoff;

/**
 * Delays an operator that keeps failing on one region, so that no region can make a checker or
 * scheduler create and cancel operators in a loop. The first retry is immediate. The delay then
 * doubles from one second to one minute. Operators with another description are not delayed, so a
 * failing balance move never holds up a repair.
 */
final class OperatorBackoff {
    private static final long DELAY_MILLIS_MIN = 1_000;
    private static final long DELAY_MILLIS_MAX = 60_000;
    private static final long KEPT_MILLIS = 600_000;
    private static final int ENTRIES_MAX = 100_000;

    private record Key(long regionId, String description) {
        Key(Operator operator) {
            this(operator.regionId(), operator.description());
        }
    }

    private record Failure(long at, Backoff backoff) {}

    /** The last failures, oldest first. */
    private final Map<Key, Failure> failures = new LinkedHashMap<>();

    void failed(Operator operator, long now) {
        Key key = new Key(operator);
        Failure last = failures.remove(key);
        Backoff backoff =
                last == null ? new Backoff(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX) : last.backoff;
        if (last != null) {
            backoff.onFailure(now);
        }
        failures.put(key, new Failure(now, backoff));
        if (failures.size() > ENTRIES_MAX) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    void succeeded(Operator operator) {
        failures.remove(new Key(operator));
    }

    boolean delays(Operator operator, long now) {
        Failure last = failures.get(new Key(operator));
        return last != null && !last.backoff.isDue(now);
    }

    void removeExpired(long now) {
        Iterator<Failure> oldest = failures.values().iterator();
        while (oldest.hasNext() && now - oldest.next().at >= KEPT_MILLIS) {
            oldest.remove();
        }
    }
}
