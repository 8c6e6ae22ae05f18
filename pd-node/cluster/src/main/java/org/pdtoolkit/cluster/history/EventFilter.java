package org.pdtoolkit.cluster.history;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;

/**
 * Selects events. An event must meet every condition, and an empty set is no condition. A summary
 * may stand for any region, store or key, so only its kind is compared.
 *
 * @param keys a range that one of the event's ranges must overlap; null for no condition
 */
public record EventFilter(
        Set<EventKind> kinds, Set<Long> regionIds, Set<Long> storeIds, HistoryEvent.Range keys) {
    public static final EventFilter ALL = new EventFilter(Set.of(), Set.of(), Set.of(), null);

    boolean includes(HistoryStream stream) {
        return kinds.isEmpty() || kinds.stream().anyMatch(kind -> kind.stream() == stream);
    }

    boolean matches(
            EventKind kind,
            long count,
            List<Long> regions,
            List<Long> stores,
            List<HistoryEvent.Range> ranges) {
        if (!kinds.isEmpty() && !kinds.contains(kind)) {
            return false;
        }
        return count > 0
                || ((regionIds.isEmpty() || !Collections.disjoint(regionIds, regions))
                        && (storeIds.isEmpty() || !Collections.disjoint(storeIds, stores))
                        && (keys == null || ranges.stream().anyMatch(this::overlapsKeys)));
    }

    private boolean overlapsKeys(HistoryEvent.Range range) {
        return isBefore(range.startKey(), keys.endKey())
                && isBefore(keys.startKey(), range.endKey());
    }

    private static boolean isBefore(Bytes start, Bytes end) {
        return end.isEmpty() || start.compareTo(end) < 0;
    }
}
