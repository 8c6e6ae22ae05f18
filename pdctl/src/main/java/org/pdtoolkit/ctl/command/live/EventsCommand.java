package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.EventRecord;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelinePrinter;
import org.pdtoolkit.schedule.region.Region;

/** {@code events}: prints one line for each past or new change in the cluster. */
public final class EventsCommand {
    private static final String FOLLOW = "--follow";
    private static final String STORE = "--store";
    private static final String REGION = "--region";
    private static final String ALL = "--all";
    private static final String KIND = "--kind";
    private static final String EXAMPLE = "pdctl events --since 03:00 --until 04:00 --store 4";
    private static final long PAUSE_MILLIS = 1_000;

    private EventsCommand() {}

    public static CommandNode node() {
        CommandNode node =
                CommandNode.command(
                                "events",
                                "Prints past or new changes in the cluster.",
                                EventsCommand::run)
                        .readsBundle()
                        .schema(EventRecord.class);
        TimeOptions.addTo(node, "start of the period; with another filter, default: 24h")
                .option(STORE, "ID", "only events of these stores", CompletionSource.STORES)
                .option(REGION, "ID", "only events of these regions")
                .option(KIND, "KIND", "only events of these kinds", EventFilter.KINDS);
        return TimelinePrinter.withLimit(TableOption.addTo(node))
                .flag(ALL, "on a terminal, also list each routine operator")
                .flag("-f", FOLLOW, "keep printing new events until Ctrl-C")
                .about(
                        "With --since or a filter, merges all members' histories, also without a"
                                + " quorum; otherwise waits for the next change. KIND is leader,"
                                + " member, store, operator, split, merge, quorum or change"
                                + " (audited); a 'gap' line names a missing period.",
                        TimeParser.HELP)
                .example(EXAMPLE, "pdctl events --since 10m --kind store,quorum -f");
    }

    private static void run(Invocation call) {
        if (Stream.of(
                                TimeOptions.SINCE,
                                TimeOptions.UNTIL,
                                STORE,
                                REGION,
                                KIND,
                                "--limit",
                                TableOption.FLAG)
                        .allMatch(name -> call.option(name) == null)
                && !call.client().connection().isOffline()) {
            if (!call.flag(FOLLOW) && call.session().console().tty().out()) {
                call.note("waiting for the next change; 'pdctl events --since 1h' lists past ones");
            }
            watch(call, event -> true);
            return;
        }
        boolean follow = call.flag(FOLLOW);
        boolean endsNow = call.option(TimeOptions.UNTIL) == null;
        if (follow && (!endsNow || call.client().connection().isOffline())) {
            throw CtlException.usage(
                    FOLLOW + " cannot be combined with " + (endsNow ? "--bundle" : "--until"),
                    "leave out " + FOLLOW);
        }
        boolean onlyNew =
                follow && call.option(TimeOptions.SINCE) == null && call.option("--limit") == null;
        TimeRange period = TimeOptions.range(call, onlyNew ? Duration.ZERO : Duration.ofDays(1));
        EventFilter filter =
                new EventFilter(
                                Timeline.openEnded(period, endsNow),
                                kinds(call),
                                ids(call, STORE, "store id"),
                                ids(call, REGION, "region id"),
                                null)
                        .withTable(TableOption.read(call));
        int limit = TimelinePrinter.limit(call);
        Instant readAt = call.client().now();
        Timeline.Result result =
                call.withProgress(
                        "reading the history",
                        () -> Timeline.open(call.client().connection()).read(filter, limit));
        TimelinePrinter printer = new TimelinePrinter(call);
        if (!call.flag(ALL)
                && call.settings().format() == null
                && Stream.of(REGION, KIND).allMatch(name -> call.option(name) == null)) {
            printer.foldRoutineOperators();
        }
        if (onlyNew) {
            printer.print(result.events(), result.gaps());
        } else {
            printer.print(result, period);
        }
        if (follow && !result.supported()) {
            call.note("this server keeps no history; polling its state instead");
            watch(call, event -> event.matches(filter) && isOfTable(call, event, filter.table()));
        } else if (follow) {
            RecordedEvents events =
                    new RecordedEvents(call.client(), filter, printer, result, readAt);
            while (true) {
                call.client().pause(PAUSE_MILLIS);
                events.poll();
            }
        }
    }

    private static boolean isOfTable(Invocation call, Event event, TableRanges table) {
        if (table == null || !event.kind().equals("operator")) {
            return table == null || event.kind().equals("connection");
        }
        Region region =
                Cancellation.orElse(() -> RegionScan.byId(call.client(), event.subject()), null);
        return region == null || table.overlaps(region.span());
    }

    private static Stream<String> values(Invocation call, String option) {
        return call.options(option).stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip);
    }

    private static List<String> ids(Invocation call, String option, String what) {
        return values(call, option).map(id -> Ids.decimal(id, what, EXAMPLE)).toList();
    }

    private static List<String> kinds(Invocation call) {
        List<String> kinds = values(call, KIND).toList();
        for (String kind : kinds) {
            if (!EventFilter.KINDS.contains(kind)) {
                throw CtlException.usage(
                        "'"
                                + kind
                                + "' is not a valid kind; expected "
                                + String.join(", ", EventFilter.KINDS),
                        "elections have the kind leader, and audited requests the kind change");
            }
        }
        return kinds;
    }

    /** Prints the differences between polls of the cluster's state. */
    private static void watch(Invocation call, Predicate<Event> wanted) {
        EndedOperators ended = new EndedOperators();
        if (call.flag(FOLLOW)) {
            // Fetch only the member list and print the leader right away, because reading the full
            // cluster state can be slow on a busy PD.
            String leader = call.client().members().leader();
            Event current =
                    Event.of(
                            "leader",
                            leader,
                            leader.isEmpty()
                                    ? "there is no PD leader"
                                    : leader + " is the PD leader");
            if (wanted.test(current)) {
                call.show(current);
            }
        }
        ClusterState before = ClusterState.read(call.client());
        if (call.flag(FOLLOW)) {
            ClusterChanges.initialSummary(before).stream().filter(wanted).forEach(call::show);
        }
        if (!before.stores().isEmpty()) {
            ended.next(call.client());
        }
        // Report a missing leader as an event instead of waiting for an election.
        PdClient client = call.failFastClient();
        boolean answers = true;
        while (true) {
            client.pause(PAUSE_MILLIS);
            List<Event> changes;
            try {
                ClusterState now = ClusterState.read(client);
                changes = ClusterChanges.between(before, now);
                if (!now.stores().isEmpty()) {
                    for (String text : ended.next(client)) {
                        changes.add(Event.ofOperator(text, OperatorText.outcome(text)));
                    }
                }
                if (!answers) {
                    changes.add(0, Event.of("connection", "", "PD is responding again"));
                }
                answers = true;
                before = now;
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.alreadyReported(e.exit());
                }
                changes =
                        answers
                                ? List.of(
                                        Event.of(
                                                "connection",
                                                "",
                                                "PD is not responding: " + e.getMessage()))
                                : List.of();
                answers = false;
            }
            changes.stream().filter(wanted).forEach(call::show);
            if (!changes.isEmpty() && !call.flag(FOLLOW)) {
                return;
            }
        }
    }
}
