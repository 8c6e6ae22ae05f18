package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * Prints a timeline, with an event of the kind {@code gap} for each missing period. A terminal gets
 * local times under a heading for each day; other formats get one result per event, in UTC.
 */
public final class TimelinePrinter {
    private static final String LIMIT = "--limit";
    private static final int LIMIT_DEFAULT = 1_000;
    private static final int LIMIT_MAX = 100_000;
    private static final int SPLIT_KEYS_SHOWN_MAX = 3;
    private static final int TABLES_SHOWN_MAX = 3;
    private static final int TABLE_LOOKUPS_MAX = 16;
    private static final int KIND_WIDTH = "operator".length();

    private final Invocation call;
    private final boolean forPeople;
    private final ZoneId zone;
    private String heading = "";

    private boolean folds;

    public TimelinePrinter(Invocation call) {
        this.call = call;
        Format format = call.settings().format();
        boolean terminal = format == null && call.session().console().tty().out();
        forPeople = call.settings().jq() == null && (format == Format.TABLE || terminal);
        zone = forPeople ? ZoneId.systemDefault() : ZoneOffset.UTC;
    }

    /** Adds the flag {@code --limit} to a command. */
    public static CommandNode withLimit(CommandNode node) {
        return node.option(
                LIMIT,
                "N",
                "only the newest N events; default 1000, at most 100000",
                List.of("20", "10000", "100000"));
    }

    /** Returns the value of {@code --limit}. */
    public static int limit(Invocation call) {
        String text = call.option(LIMIT);
        if (text == null) {
            return LIMIT_DEFAULT;
        }
        if (!text.matches("[1-9]\\d{0,5}") || Integer.parseInt(text) > LIMIT_MAX) {
            throw CtlException.usage(
                    "invalid " + LIMIT + " '" + text + "': expected 1 to " + LIMIT_MAX,
                    "read a longer history in parts, with --since and --until");
        }
        return Integer.parseInt(text);
    }

    /** Prints the result of a query for a period, and its notes. */
    public void print(Timeline.Result result, TimeRange period) {
        List<Gap> gaps = new ArrayList<>(result.gaps());
        if (result.truncated() && !result.events().isEmpty()) {
            gaps.add(
                    new Gap(
                            new TimeRange(period.since(), result.events().get(0).time()),
                            "",
                            "only the newest "
                                    + result.events().size()
                                    + " events are shown; use a filter, --until or --limit"));
        }
        print(result.events(), gaps);
        result.notes().forEach(call::note);
        if (result.events().isEmpty()) {
            call.note(
                    gaps.stream().allMatch(Gap::beforeHistory)
                            ? "found no events from " + period.text(ZoneId.systemDefault())
                            : "found no events, but the history of this period is incomplete");
        }
    }

    /** Prints events and gaps in the order of time. */
    public void print(List<TimelineEvent> events, List<Gap> gaps) {
        List<TimelineEvent> lines = new ArrayList<>();
        gaps.stream().filter(gap -> !gap.beforeHistory()).map(this::event).forEach(lines::add);
        lines.addAll(events);
        lines.sort(Comparator.comparing(TimelineEvent::time));
        if (call.flag(GlobalOptions.COLUMNS)) {
            // One result, so that a table can align its rows.
            call.show(new DaysView(lines, zone, heading, call.names()));
        } else if (!forPeople) {
            lines.forEach(event -> call.show(new EventView(event, call.names())));
        } else if (!lines.isEmpty()) {
            call.show(
                    new DaysView(
                            folds ? RoutineOperators.fold(lines, zone) : lines,
                            zone,
                            heading,
                            call.names()));
            heading = DaysView.heading(lines.getLast().time(), zone);
        }
        for (Gap gap : gaps) {
            // A filter such as --jq or grep can hide the gap's line.
            if (gap.beforeHistory() || !forPeople) {
                call.note(gap.text(ZoneId.systemDefault()));
            }
        }
    }

    /** Makes a terminal show consecutive routine operators in one line. */
    public void foldRoutineOperators() {
        folds = true;
    }

    private TimelineEvent event(Gap gap) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("until", millis(gap.period().until()));
        fields.put("reason", gap.reason());
        return TimelineEvent.of(gap.period().since(), "gap", gap.text(zone), gap.member(), fields);
    }

    private static String millis(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS).toString();
    }

    /** Returns an event's text with its table; for a split, with the keys at which it was split. */
    public static String text(TimelineEvent event, TableNames names) {
        List<TimelineEvent.KeyRange> ranges = event.ranges();
        if (!event.kind().equals("split") || ranges.size() < 3) {
            String tables = names.isOn() ? tables(event, names) : "";
            String text = names.text(event.text());
            return text.contains(tables) ? text : text + " (" + tables + ")";
        }
        // The first range is the whole region, and the others are its parts.
        List<String> keys =
                ranges.stream()
                        .skip(2)
                        .limit(SPLIT_KEYS_SHOWN_MAX)
                        .map(range -> names.key(range.start()))
                        .toList();
        String more = ranges.size() - 2 > keys.size() ? ", ..." : "";
        return event.text() + " (at " + String.join(", ", keys) + more + ")";
    }

    /** Names the first tables of an event, and counts the others. */
    private static String tables(TimelineEvent event, TableNames names) {
        List<TimelineEvent.KeyRange> ranges = event.ranges();
        Map<Long, Bytes> starts = new TreeMap<>();
        ranges.forEach(range ->
                starts.putIfAbsent(TableKeys.idOf(range.span().start()), range.span().start()));
        starts.remove(TableKeys.NO_TABLE);
        boolean complete = !event.kind().equals("quorum") || addLaterTables(ranges, names, starts);
        List<String> named =
                starts.values().stream()
                        .limit(TABLES_SHOWN_MAX)
                        .map(names::tableOf)
                        .filter(name -> !name.isEmpty())
                        .toList();
        int others = starts.size() - named.size();
        return String.join(", ", named)
                + (named.isEmpty() || others == 0
                        ? ""
                        : " and " + Words.count(others, "more table"))
                + (complete || named.isEmpty() ? "" : ", maybe other tables");
    }

    /**
     * Adds the tables that start inside the ranges, since small tables share a region. Returns
     * false if there are too many ids to look up.
     */
    private static boolean addLaterTables(
            List<TimelineEvent.KeyRange> ranges, TableNames names, Map<Long, Bytes> starts) {
        int lookups = 0;
        for (TimelineEvent.KeyRange range : ranges) {
            for (long id = TableKeys.idOf(range.span().start()) + 1;
                    range.span().contains(TableKeys.table(id).start());
                    id++) {
                if (++lookups > TABLE_LOOKUPS_MAX) {
                    return false;
                }
                Bytes start = TableKeys.table(id).start();
                if (!names.tableOf(start).isEmpty()) {
                    starts.put(id, start);
                }
            }
        }
        return true;
    }

    /** One event. Its first six fields are those of a live event. */
    private record EventView(TimelineEvent event, TableNames names) implements View {
        @Override
        public String raw() {
            return Times.utc(event.time()) + " " + SafeText.oneLine(text(event, names)) + "\n";
        }

        @Override
        public Object tree() {
            List<JsonNumber> regions = event.regions().stream().map(JsonNumber::new).toList();
            List<JsonNumber> stores = event.stores().stream().map(JsonNumber::new).toList();
            boolean ofMember =
                    List.of("leader", "member", "gap").contains(event.kind())
                            && !event.member().isEmpty();
            List<EventRecord.Range> ranges = event.ranges().stream().map(EventView::range).toList();
            return Json.tree(
                    new EventRecord(
                            event.time().truncatedTo(ChronoUnit.MILLIS),
                            text(event, names),
                            event.kind(),
                            regions.isEmpty() ? null : regions.get(0),
                            stores.size() == 1 ? stores.get(0) : null,
                            ofMember ? event.member() : null,
                            new EventRecord.Recorded(
                                    regions,
                                    stores,
                                    Math.max(1, event.count()),
                                    ranges,
                                    event.fields())));
        }

        private static EventRecord.Range range(TimelineEvent.KeyRange range) {
            return new EventRecord.Range(
                    range.region().isEmpty() ? null : new JsonNumber(range.region()),
                    range.start(),
                    range.end());
        }
    }

    /**
     * Events under a heading for each day.
     *
     * @param previous the heading that is already on the screen
     */
    private record DaysView(
            List<TimelineEvent> events, ZoneId zone, String previous, TableNames names)
            implements TableView {
        private static final int DATE_CHARS = "2026-03-01 ".length();

        static String heading(Instant time, ZoneId zone) {
            String date = Times.local(time, zone).substring(0, DATE_CHARS);
            return date + "(" + Times.zone(time, zone) + ")";
        }

        @Override
        public String raw() {
            return table().text(0, Colors.NONE);
        }

        @Override
        public Object tree() {
            return events.stream().map(event -> new EventView(event, names).tree()).toList();
        }

        @Override
        public Table table() {
            List<List<String>> rows = new ArrayList<>();
            for (TimelineEvent event : events) {
                Instant time = event.time();
                rows.add(row(Times.local(time, zone) + " " + Times.zone(time, zone), event));
            }
            return new Table(List.of(), rows);
        }

        private List<String> row(String time, TimelineEvent event) {
            return List.of(time, event.kind(), text(event, names));
        }

        @Override
        public String render(Screen screen, Colors paint) {
            StringBuilder text = new StringBuilder();
            String shown = previous;
            for (TimelineEvent event : events) {
                String day = heading(event.time(), zone);
                if (!day.equals(shown)) {
                    text.append(paint.as(Colors.Style.HEADING, day)).append('\n');
                    shown = day;
                }
                text.append(lines(event, screen.columns(), paint));
            }
            return text.toString();
        }

        private String lines(TimelineEvent event, int columns, Colors paint) {
            String kind = paint.sanitize(event.kind());
            String start =
                    Times.local(event.time(), zone).substring(DATE_CHARS)
                            + "  "
                            + kind
                            + " ".repeat(Math.max(0, KIND_WIDTH - kind.length()) + 2);
            int width = columns <= 0 ? 0 : Math.max(start.length(), columns - start.length());
            String wrapped = Table.ofRow(text(event, names)).wrapped(width, paint);
            String indented =
                    wrapped.stripTrailing().replace("\n", "\n" + " ".repeat(start.length()));
            return (kind.equals("gap") ? paint.as(Colors.Style.WARNING, start) : start)
                    + indented
                    + "\n";
        }
    }
}
