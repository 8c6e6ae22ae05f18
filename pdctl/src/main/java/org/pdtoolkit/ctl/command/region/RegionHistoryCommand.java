package org.pdtoolkit.ctl.command.region;

import java.time.Duration;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.EventRecord;
import org.pdtoolkit.ctl.timeline.Gap;
import org.pdtoolkit.ctl.timeline.RegionHistory;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelineEvent;
import org.pdtoolkit.ctl.timeline.TimelinePrinter;

/** {@code region history}: shows the events of a region or a key, across splits and merges. */
final class RegionHistoryCommand {
    private static final String FORMAT = "--format";
    private static final String EXAMPLE = "pdctl region history 2";
    private static final String BY_KEY = "pdctl region history key --format table t45_r7";
    private static final Duration PERIOD_DEFAULT = Duration.ofDays(7);

    private RegionHistoryCommand() {}

    static CommandNode node() {
        CommandNode byKey =
                CommandNode.command(
                                "key",
                                "Shows what happened to the regions that held a key.",
                                RegionHistoryCommand::byKey)
                        .readsBundle()
                        .schema(EventRecord.class)
                        .argument("KEY", "the key, in hex unless --format is given")
                        .option(
                                FORMAT,
                                "FORMAT",
                                "key format: hex (default), raw, encode or table",
                                Keys.FORMATS);
        CommandNode byId =
                CommandNode.command(
                                "history",
                                "Shows what happened to a region, across splits and merges.",
                                RegionHistoryCommand::byId)
                        .readsBundle()
                        .schema(EventRecord.class)
                        .optional("ID", "the region id; the region may no longer exist", List.of());
        return withPeriod(TableOption.addTo(byId))
                .about(
                        "Lists the operators, splits, merges and quorum changes of the region, of"
                                + " the regions that held its keys before, and of those that hold"
                                + " them now. The output is that of 'pdctl events --since'.",
                        TimeParser.HELP)
                .example(EXAMPLE, "pdctl region history --table shop.orders --since 6h")
                .with(withPeriod(byKey).example(BY_KEY));
    }

    private static CommandNode withPeriod(CommandNode node) {
        return TimelinePrinter.withLimit(
                TimeOptions.addTo(node, "start of the period; default: 7d"));
    }

    private static TimeRange asked(Invocation call, TimeRange period) {
        return Timeline.openEnded(period, call.option(TimeOptions.UNTIL) == null);
    }

    private static void byKey(Invocation call) {
        byte[] key = KeyArgument.parse(call, call.argument(0), call.option(FORMAT));
        TimeRange period = TimeOptions.range(call, PERIOD_DEFAULT);
        RegionHistory history =
                RegionHistory.ofKey(
                        call.client().connection(),
                        HexFormat.of().withUpperCase().formatHex(key),
                        asked(call, period),
                        TimelinePrinter.limit(call));
        new TimelinePrinter(call).print(history.result(), period);
    }

    private static void byId(Invocation call) {
        if (call.arguments().isEmpty() != call.flag(TableOption.FLAG)) {
            throw CtlException.usage(
                    "'region history' needs ID, or 'key' and a key, or --table",
                    "for example: " + EXAMPLE + ", or " + BY_KEY);
        }
        TimeRange period = TimeOptions.range(call, PERIOD_DEFAULT);
        TimelinePrinter printer = new TimelinePrinter(call);
        if (call.flag(TableOption.FLAG)) {
            EventFilter filter =
                    EventFilter.of(asked(call, period)).withTable(TableOption.read(call));
            printer.print(
                    Timeline.open(call.client().connection())
                            .read(filter, TimelinePrinter.limit(call)),
                    period);
            return;
        }
        String id = Ids.decimal(call.argument(0), "region id", EXAMPLE + ", or " + BY_KEY);
        RegionHistory history =
                RegionHistory.ofRegion(
                        call.client().connection(),
                        id,
                        asked(call, period),
                        TimelinePrinter.limit(call));
        Timeline.Result result = history.result();
        if (history.presence() == RegionHistory.Presence.GONE
                && result.events().isEmpty()
                && history.keys() == null) {
            printer.print(List.of(), result.gaps());
            boolean complete = result.gaps().stream().allMatch(Gap::beforeHistory);
            throw CtlException.notFound(
                    "region "
                            + id
                            + " does not exist, and has no recorded events from "
                            + period.text(ZoneId.systemDefault()),
                    complete
                            ? "check the id, or follow one of its keys with 'region history key'"
                            : "its events may be in a missing period");
        }
        printer.print(result, period);
        call.note(summary(id, history, call.names()));
    }

    private static String summary(String id, RegionHistory history, TableNames names) {
        TimelineEvent.KeyRange keys = history.keys();
        if (keys == null) {
            return history.presence() == RegionHistory.Presence.GONE
                    ? "region " + id + " does not exist, and no recorded event has its keys"
                    : "the keys of region " + id + " are unknown, so related regions are not shown";
        }
        String range =
                "the keys from "
                        + (keys.start().isEmpty() ? "the start" : names.key(keys.start()))
                        + " to "
                        + (keys.end().isEmpty() ? "the end" : names.key(keys.end()));
        return "region "
                + id
                + switch (history.presence()) {
                    case EXISTS -> " now has " + range;
                    case GONE -> " no longer exists; it last had " + range;
                    case UNKNOWN -> " last had " + range + "; its current state is unknown";
                };
    }
}
