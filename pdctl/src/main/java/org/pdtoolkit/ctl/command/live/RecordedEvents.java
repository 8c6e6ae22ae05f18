package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.Gap;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelineEvent;
import org.pdtoolkit.ctl.timeline.TimelinePrinter;

/** Follows the recorded timeline, and prints each event once. */
final class RecordedEvents {
    /**
     * How far each poll reaches back before the previous one. A split or an audit record is stored
     * some seconds after its time, and a member's clock may be behind.
     */
    private static final Duration OVERLAP = Duration.ofMinutes(1);

    private static final int POLL_EVENTS_MAX = 100_000;

    private final PdClient client;
    private final EventFilter filter;
    private final TimelinePrinter printer;
    private final Set<TimelineEvent> printed = new HashSet<>();
    private final Map<String, Boolean> reachable = new HashMap<>();

    /** The reasons of the gaps that were printed and still appear in the polls. */
    private final Set<String> reported = new HashSet<>();

    private Instant earliest;
    private Instant polled;
    private boolean responding = true;

    /** Continues after a result that was read at the given time, and has been printed. */
    RecordedEvents(
            PdClient client,
            EventFilter filter,
            TimelinePrinter printer,
            Timeline.Result first,
            Instant readAt) {
        this.client = client;
        this.filter = filter;
        this.printer = printer;
        printed.addAll(first.events());
        first.gaps().forEach(gap -> reported.add(gap.reason()));
        earliest = first.truncated() ? first.events().get(0).time() : filter.period().since();
        polled = readAt;
    }

    /** Prints the events that are new since the previous call. */
    void poll() {
        Instant now = client.now();
        earliest = earliest.isAfter(polled.minus(OVERLAP)) ? earliest : polled.minus(OVERLAP);
        TimeRange period = new TimeRange(earliest, Timeline.OPEN_END);
        List<TimelineEvent> fresh = new ArrayList<>();
        Timeline.Result result;
        try {
            Timeline timeline = Timeline.open(client.connection());
            result = timeline.read(filter.withPeriod(period), POLL_EVENTS_MAX);
            addMemberChanges(timeline.members(), now, fresh);
        } catch (CtlException e) {
            if (e.exit() == ExitCode.INTERRUPTED) {
                throw CtlException.alreadyReported(e.exit());
            }
            if (responding) {
                printConnection(now, "PD is not responding: " + e.getMessage());
            }
            responding = false;
            return;
        }
        if (!responding) {
            printConnection(now, "PD is responding again");
        }
        responding = true;
        polled = now;
        printed.removeIf(event -> event.time().isBefore(earliest));
        result.events().stream().filter(printed::add).forEach(fresh::add);
        List<Gap> gaps = new ArrayList<>(result.gaps());
        reported.retainAll(gaps.stream().map(Gap::reason).toList());
        gaps.removeIf(gap -> gap.beforeHistory() || !reported.add(gap.reason()));
        printer.print(fresh, gaps);
    }

    private void printConnection(Instant now, String text) {
        printer.print(List.of(TimelineEvent.of(now, "connection", text, "", Map.of())), List.of());
    }

    private void addMemberChanges(MemberStates states, Instant now, List<TimelineEvent> events) {
        for (MemberStates.Member member : states.members()) {
            Boolean before = reachable.put(member.label(), member.reachable());
            String state = member.reachable() ? " responds again" : " does not respond";
            TimelineEvent event =
                    TimelineEvent.of(
                            now,
                            "member",
                            "member " + member.label() + state,
                            member.label(),
                            Map.of());
            if (before != null && before != member.reachable() && filter.matches(event)) {
                events.add(event);
            }
        }
    }
}
