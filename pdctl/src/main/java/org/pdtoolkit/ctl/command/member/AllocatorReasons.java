package org.pdtoolkit.ctl.command.member;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelineEvent;

/** Explains from the event history how each datacentre's allocator was elected. */
final class AllocatorReasons {
    private static final int EVENTS_MAX = 5_000;

    private AllocatorReasons() {}

    /** Returns the sentences for each datacentre, given the name of each one's allocator. */
    static Map<String, List<String>> read(Connection connection, Map<String, String> allocators) {
        Map<String, List<String>> why = new LinkedHashMap<>();
        if (!allocators.isEmpty()) {
            TimeRange always = new TimeRange(Instant.EPOCH, Timeline.OPEN_END);
            EventFilter filter =
                    new EventFilter(always, List.of("leader"), List.of(), List.of(), null);
            List<TimelineEvent> events =
                    Cancellation.orElse(
                            () -> Timeline.open(connection).read(filter, EVENTS_MAX).events(),
                            List.of());
            allocators.forEach((name, holder) -> why.put(name, why(name, holder, events)));
        }
        return why;
    }

    /** Returns the holder's election, after the step-down that led to it if that was recorded. */
    static List<String> why(String datacentre, String holder, List<TimelineEvent> events) {
        List<TimelineEvent> changes =
                events.stream()
                        .filter(event -> event.details().datacentre().equals(datacentre))
                        .toList();
        List<String> lines = new ArrayList<>();
        int last = changes.size() - 1;
        // A member that was cut off records its step-down after its successor's election.
        while (last >= 0 && !holder.isEmpty() && !isElection(changes.get(last))) {
            last--;
        }
        if (last < 0 || (!holder.isEmpty() && !changes.get(last).member().equals(holder))) {
            return List.of("There is no record of the last change; see the logs.");
        }
        if (last > 0 && isElection(changes.get(last)) && !isElection(changes.get(last - 1))) {
            lines.add(sentence(changes.get(last - 1)));
        }
        lines.add(sentence(changes.get(last)));
        if (holder.isEmpty()) {
            lines.add("No member has taken over since.");
        }
        return lines;
    }

    private static boolean isElection(TimelineEvent event) {
        return event.details().change().equals("allocator-elected");
    }

    private static String sentence(TimelineEvent event) {
        return event.time().truncatedTo(ChronoUnit.SECONDS) + ": " + event.text() + ".";
    }
}
