package org.pdtoolkit.ctl.timeline;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Folds the operators that PD started by itself and that went well, to show the other events. */
final class RoutineOperators {
    private static final int FOLDED_MIN = 3;

    private RoutineOperators() {}

    /** Replaces each run of routine operators with one event. */
    static List<TimelineEvent> fold(List<TimelineEvent> events, ZoneId zone) {
        List<TimelineEvent> folded = new ArrayList<>();
        int from = 0;
        while (from < events.size()) {
            int until = from;
            while (until < events.size() && isRoutine(events.get(until))) {
                until++;
            }
            if (until - from >= FOLDED_MIN) {
                folded.add(summary(events.subList(from, until), zone));
                from = until;
            } else {
                folded.add(events.get(from++));
            }
        }
        return folded;
    }

    private static boolean isRoutine(TimelineEvent event) {
        return event.kind().equals("operator")
                && List.of("started", "finished").contains(event.details().status())
                && !event.details().kinds().contains("admin");
    }

    private static TimelineEvent summary(List<TimelineEvent> run, ZoneId zone) {
        long count = run.stream().mapToLong(event -> Math.max(1, event.count())).sum();
        String text =
                "%s of routine operators until %s; --all lists them"
                        .formatted(
                                Words.count(count, "event"),
                                Times.local(run.getLast().time(), zone));
        return TimelineEvent.of(run.get(0).time(), "operator", text, "", Map.of());
    }
}
