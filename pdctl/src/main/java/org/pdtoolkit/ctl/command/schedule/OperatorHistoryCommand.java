package org.pdtoolkit.ctl.command.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.OperatorRecords;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelineEvent;

/**
 * {@code operator history}: lists the leader's records of ended operators, and completes them from
 * the members' histories.
 */
final class OperatorHistoryCommand {
    /** How long the leader keeps its records. */
    private static final Duration KEPT = Duration.ofMinutes(10);

    private static final int EVENTS_MAX = 20_000;

    private OperatorHistoryCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "history",
                        "Lists the operators that have ended.",
                        OperatorHistoryCommand::run)
                .readsBundle()
                .optional("SINCE", "a TIME; default: 10m", TimeOptions.EXAMPLES)
                .about(
                        "For the last ten minutes of its term, the leader lists the latest operator"
                                + " of each region. Earlier operators come from the members'"
                                + " histories, which pd-server does not keep. 'pdctl events --kind"
                                + " operator' shows every operator, with its start and reason.",
                        TimeParser.HELP)
                .example("pdctl operator history", "pdctl operator history 2h");
    }

    private static void run(Invocation call) {
        TimeParser parser = TimeOptions.parser(call);
        String typed = call.arguments().isEmpty() ? null : call.argument(0);
        Instant since = parser.now().minus(KEPT);
        if (typed != null) {
            since =
                    typed.matches("\\d{1,11}")
                            ? Instant.ofEpochSecond(Long.parseLong(typed))
                            : parser.parse("SINCE", typed);
        }
        Route<List<String>> route =
                SchedulingApi.FINISHED_OPERATORS.query(
                        typed == null ? "" : "from=" + since.getEpochSecond());
        String body = "[]";
        CtlException failure = null;
        try {
            body = call.client().call("get the operators", route).body();
        } catch (CtlException e) {
            if (e.exit() != ExitCode.NOT_FOUND && e.exit() != ExitCode.NO_LEADER) {
                throw e;
            }
            failure = e;
        }
        List<String> records = new ArrayList<>(Json.read(route, body));
        List<String> notes = new ArrayList<>();
        List<String> earlier = earlier(call, since, records, notes);
        if (failure != null && earlier.isEmpty()) {
            throw failure.exit() == ExitCode.NO_LEADER
                    ? failure
                    : failure.withHint(
                            notes.isEmpty()
                                    ? "no operator has ended in this period; try an earlier start,"
                                            + " as in 'pdctl operator history 1d'"
                                    : String.join("; ", notes));
        }
        if (!earlier.isEmpty()) {
            records.addAll(0, earlier);
            records.sort(Comparator.comparingLong(OperatorText::endSecond));
            body = Json.pretty(records);
        }
        call.show(new TabularResponse(body + "\n", tree -> table(records, parser)));
        notes.forEach(call::note);
    }

    /** Returns the operators that the leader's records cannot contain, and adds what is missing. */
    private static List<String> earlier(
            Invocation call, Instant since, List<String> records, List<String> notes) {
        if (since.isAfter(call.client().now())) {
            return List.of();
        }
        Timeline.Result result;
        try {
            Timeline timeline = Timeline.open(call.client().connection());
            TimeRange period =
                    new TimeRange(
                            since,
                            records.isEmpty()
                                    ? Timeline.OPEN_END
                                    : keptSince(call, timeline, since));
            List<String> kinds = List.of("operator");
            result =
                    timeline.read(
                            new EventFilter(period, kinds, List.of(), List.of(), null), EVENTS_MAX);
        } catch (CtlException e) {
            Cancellation.check();
            notes.add("operators of earlier leaders are missing: " + e.getMessage());
            return List.of();
        }
        if (!result.supported()) {
            notes.add("this server forgets its operators after ten minutes or a leader change");
            return List.of();
        }
        boolean terminal = call.session().console().tty().out();
        result.gaps().stream()
                .filter(gap -> !gap.beforeHistory() && gap.deservesNote(terminal))
                .forEach(gap -> notes.add(gap.text(ZoneId.systemDefault())));
        Set<String> listed = new HashSet<>();
        for (String record : records) {
            long second = OperatorText.endSecond(record);
            for (long near = second - 1; near <= second + 1; near++) {
                listed.add(OperatorText.of(record).region() + "@" + near);
            }
        }
        List<TimelineEvent> events = result.events();
        if (result.truncated() || events.stream().anyMatch(TimelineEvent::isSummary)) {
            notes.add("too many operators to list them all; see 'pdctl events --kind operator'");
        }
        return events.stream()
                .filter(OperatorRecords::isEnd)
                .filter(e -> !listed.contains(e.regions().get(0) + "@" + e.time().getEpochSecond()))
                .map(OperatorRecords::record)
                .toList();
    }

    /** Returns the time from which the leader's records are complete; it is after {@code since}. */
    private static Instant keptSince(Invocation call, Timeline timeline, Instant since) {
        Instant expired = call.client().now().minus(KEPT);
        return Collections.max(List.of(since.plusMillis(1), expired, timeline.lastElection()));
    }

    private static Table table(List<String> records, TimeParser parser) {
        Table plain = OperatorCommand.table(records);
        ZoneId offset = parser.zone().getRules().getOffset(parser.now());
        List<String> headings = new ArrayList<>(plain.headings());
        headings.add("ENDED (" + Times.zone(parser.now(), offset) + ")");
        List<List<String>> rows = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            long end = OperatorText.endSecond(records.get(i));
            List<String> row = new ArrayList<>(plain.rows().get(i));
            row.add(end == 0 ? "" : Times.local(Instant.ofEpochSecond(end), offset));
            rows.add(row);
        }
        return new Table(headings, rows);
    }
}
