package org.pdtoolkit.cluster.events;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.ReplicatedEvent;

/**
 * The conditions whose start an earlier PD leader has recorded, but not their end. A new leader
 * continues them, so that it records no start twice and reports their whole duration.
 */
final class OpenIncidents {
    /** The field with the Unix milliseconds at which a condition began. Only a start has it. */
    static final String SINCE = "since";

    private record Subject(long storeId, String change) {}

    private final Map<Subject, HistoryEvent> starts = new HashMap<>();
    private final Set<Long> regionsWithoutQuorum = new HashSet<>();

    /** Finds the open conditions in events that are sorted by time. */
    OpenIncidents(List<ReplicatedEvent> events) {
        for (ReplicatedEvent copy : events) {
            if (copy.event().kind() == EventKind.STORE) {
                onStoreEvent(copy.event());
            } else if (copy.event().kind() == EventKind.QUORUM) {
                onQuorumEvent(copy.event());
            }
        }
    }

    private void onStoreEvent(HistoryEvent event) {
        // A summary may stand for the end of a silence.
        String change = event.fields().getOrDefault("change", StoreEvents.STATE);
        boolean start =
                event.count() == 0 && event.fields().getOrDefault(SINCE, "").matches("\\d{1,18}");
        boolean lifeCycle = StoreEvents.isNodeState(event.fields().get(StoreEvents.STATE));
        for (long storeId : event.storeIds()) {
            if (start) {
                starts.put(new Subject(storeId, change), event);
            } else if (!lifeCycle) {
                starts.remove(new Subject(storeId, change));
            }
        }
    }

    private void onQuorumEvent(HistoryEvent event) {
        if (event.count() > 0) {
            // A summary may stand for the end of any loss.
            regionsWithoutQuorum.clear();
        } else if (QuorumEvents.isLoss(event)) {
            regionsWithoutQuorum.addAll(event.regionIds());
        } else {
            event.regionIds().forEach(regionsWithoutQuorum::remove);
        }
    }

    /** Returns the latest event of a store's condition, or null if the condition is not open. */
    HistoryEvent start(long storeId, String change) {
        return starts.get(new Subject(storeId, change));
    }

    /** Returns how long the condition of a {@link #start} has lasted at a Unix time. */
    static long ageMillis(HistoryEvent start, long unixMillis) {
        return Math.max(0, unixMillis - Long.parseLong(start.fields().get(SINCE)));
    }

    Set<Long> regionsWithoutQuorum() {
        return regionsWithoutQuorum;
    }
}
