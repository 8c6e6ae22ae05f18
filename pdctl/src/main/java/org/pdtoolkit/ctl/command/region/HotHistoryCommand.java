package org.pdtoolkit.ctl.command.region;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberClient;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.MemberRead;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.schedule.region.KeySpan;

/** {@code hot history}: merges the hot regions that each member recorded as the leader. */
final class HotHistoryCommand {
    private static final String PATH = "/pd/api/v1/hotspot/regions/history";
    private static final String ROWS = "history_hot_region";
    private static final String EXAMPLE = "pdctl hot history 2h";

    /** Maps each filter, which is also a field of a row, to its field in PD's request. */
    private static final Map<String, String> FILTERS =
            new TreeMap<>(
                    Map.of(
                            "hot_region_type", "hot_region_type",
                            "region_id", "region_ids",
                            "store_id", "store_ids",
                            "peer_id", "peer_ids",
                            "is_leader", "is_leaders",
                            "is_learner", "is_learners"));

    private static final Set<String> BOOLEAN_FILTERS = Set.of("is_leaders", "is_learners");

    private HotHistoryCommand() {}

    static CommandNode node() {
        CommandNode node =
                CommandNode.command(
                                "history", "Shows the hot region history.", HotHistoryCommand::run)
                        .readsBundle()
                        .optional(
                                "START", "a TIME, or milliseconds since 1970", TimeOptions.EXAMPLES)
                        .optional("END", "like START; default: now", List.of("now", "10m", "1h"))
                        .varargs("[KEY VALUE]...", "filters");
        return TimeOptions.addTo(TableOption.addTo(node), "start of the period, instead of START")
                .about(
                        "KEY is hot_region_type (read or write), region_id, store_id, peer_id (ids"
                                + " may be comma-separated), is_leader or is_learner.",
                        "The leader takes a sample every hot-regions-write-interval (default 10m)."
                                + " pdctl asks every member, and names the periods that are"
                                + " missing. The table has one row per region and sample, newest"
                                + " first; other formats have one per peer.",
                        TimeParser.HELP)
                .example(
                        EXAMPLE, "pdctl hot history 03:00 04:00 hot_region_type read store_id 1,2");
    }

    private static void run(Invocation call) {
        List<String> words = call.arguments();
        int times = 0;
        while (times < Math.min(2, words.size()) && !FILTERS.containsKey(words.get(times))) {
            times++;
        }
        TimeRange period = period(call, words.subList(0, times));
        Map<String, Object> query = filters(words.subList(times, words.size()));
        query.put("start_time", period.since().toEpochMilli());
        query.put("end_time", period.until().toEpochMilli());
        query.put("with_coverage", true);
        Request request =
                new Request("get the hot region history", "GET", PATH, Json.compact(query)).local();
        TableRanges table = TableOption.read(call);
        List<String> notes = new ArrayList<>();
        Set<Object> distinct = new LinkedHashSet<>();
        for (MemberRead<Object> read : read(call, request, period, notes)) {
            distinct.addAll(Json.list(read.value(), ROWS));
        }
        List<Object> rows = new ArrayList<>(distinct);
        // A debug bundle returns all its rows.
        rows.removeIf(row -> !matches(row, query, period));
        if (table != null) {
            rows.removeIf(row ->
                    !table.overlaps(
                            new KeySpan(
                                    RegionRuns.key(row, "start_key"),
                                    RegionRuns.key(row, "end_key"))));
        }
        rows.sort(
                Comparator.comparingLong((Object row) -> -JsonNumbers.unsigned(row, "update_time"))
                        .thenComparingLong(row -> JsonNumbers.unsigned(row, "region_id")));
        Map<String, Object> found = new TreeMap<>();
        found.put(ROWS, rows.isEmpty() ? null : rows);
        TimeParser parser = TimeOptions.parser(call);
        call.show(
                new TabularResponse(
                        Json.compact(found) + "\n", tree -> table(rows, parser, call.names())));
        notes.forEach(call::note);
        if (rows.isEmpty() && call.session().console().tty().out()) {
            call.note(
                    "found no hot regions in the samples that could be read; the leader takes one"
                            + " every hot-regions-write-interval");
        }
    }

    /** Returns the period, whose end is inclusive as in PD. */
    private static TimeRange period(Invocation call, List<String> times) {
        String since = call.option(TimeOptions.SINCE);
        String until = call.option(TimeOptions.UNTIL);
        if (times.isEmpty() == (since == null) || (times.size() == 2 && until != null)) {
            throw CtlException.usage(
                    "'hot history' needs START and END, START alone, or --since",
                    "for example: " + EXAMPLE);
        }
        String start = times.isEmpty() ? since : times.get(0);
        String end = times.size() == 2 ? times.get(1) : until;
        TimeParser parser = TimeOptions.parser(call);
        if (times.isEmpty() || !(isMillis(start) || (end != null && isMillis(end)))) {
            return TimeOptions.range(parser, start, end, Duration.ZERO);
        }
        return new TimeRange(
                time(parser, "START", start),
                end == null ? parser.now() : time(parser, "END", end));
    }

    /** Returns whether a word is a number of milliseconds. Ten digits are Unix seconds. */
    private static boolean isMillis(String word) {
        return word.matches("\\d{1,19}") && word.length() != 10;
    }

    private static Instant time(TimeParser parser, String what, String word) {
        if (!isMillis(word)) {
            return parser.parse(what, word);
        }
        long millis = Long.parseUnsignedLong(word);
        return millis < 0 || millis > Timeline.OPEN_END.toEpochMilli()
                ? Timeline.OPEN_END
                : Instant.ofEpochMilli(millis);
    }

    private static Map<String, Object> filters(List<String> words) {
        Map<String, Object> query = new TreeMap<>();
        BOOLEAN_FILTERS.forEach(field -> query.put(field, List.of(true, false)));
        for (int i = 0; i < words.size(); i += 2) {
            String field = FILTERS.get(words.get(i));
            if (field == null || i + 1 == words.size()) {
                throw CtlException.usage(
                        field == null
                                ? "'"
                                        + words.get(i)
                                        + "' is not a valid filter; expected one of "
                                        + FILTERS.keySet()
                                : "the value of " + words.get(i) + " is missing",
                        "for example: " + EXAMPLE + " region_id 2");
            }
            query.put(field, filter(field, words.get(i + 1)));
        }
        return query;
    }

    private static List<?> filter(String field, String value) {
        if (field.equals("hot_region_type")) {
            return List.of(value);
        }
        if (BOOLEAN_FILTERS.contains(field)) {
            return List.of(Values.parseBoolean(value, EXAMPLE + " is_leader true"));
        }
        List<Object> ids = new ArrayList<>();
        for (String id : value.split(",", -1)) {
            String what = field.replace("_ids", " id");
            ids.add(new JsonNumber(Ids.decimal(id, what, EXAMPLE + " region_id 1,2")));
        }
        return ids;
    }

    private static boolean matches(Object row, Map<String, Object> query, TimeRange period) {
        Instant time = Instant.ofEpochMilli(JsonNumbers.unsigned(row, "update_time"));
        for (Map.Entry<String, String> filter : FILTERS.entrySet()) {
            Object value = Json.field(row, filter.getKey());
            if (value != null
                    && query.get(filter.getValue()) instanceof List<?> wanted
                    && !wanted.contains(value)) {
                return false;
            }
        }
        return period.contains(time) || time.equals(period.until());
    }

    /** Asks every member, and adds a note for each missing period. */
    private static List<MemberRead<Object>> read(
            Invocation call, Request request, TimeRange period, List<String> notes) {
        Timeline timeline;
        try {
            timeline = Timeline.open(call.client().connection());
        } catch (CtlException e) {
            Cancellation.check();
            notes.add("only the given addresses were asked: " + e.getMessage());
            return call.settings().endpoints().stream()
                    .map(at ->
                            new MemberRead<>(
                                    "", page(MemberClient.client(call, at), request), null))
                    .toList();
        }
        List<MemberRead<Object>> reads = timeline.readMembers(client -> page(client, request));
        if (!reads.isEmpty() && reads.stream().noneMatch(MemberRead::ok)) {
            throw reads.get(0).failure();
        }
        if (reads.stream().allMatch(r -> !r.ok() || Json.field(r.value(), "periods") != null)) {
            boolean terminal = call.session().console().tty().out();
            timeline.gaps(period, reads).stream()
                    .filter(gap -> gap.deservesNote(terminal))
                    .forEach(gap -> notes.add(gap.text(ZoneId.systemDefault())));
            return reads;
        }
        // An older server has hot regions, but does not report when it recorded them.
        for (MemberRead<Object> read : reads) {
            if (!read.ok()) {
                notes.add(
                        "the hot regions of the periods in which "
                                + read.member()
                                + " led are missing: "
                                + read.failure().getMessage());
            }
        }
        return reads;
    }

    private static Object page(PdClient client, Request request) {
        return Json.parse(client.call(request).body());
    }

    private static Table table(List<Object> peers, TimeParser parser, TableNames names) {
        Map<List<String>, List<Object>> samples = new LinkedHashMap<>();
        ZoneId offset = parser.zone().getRules().getOffset(parser.now());
        for (Object peer : peers) {
            Instant time = Instant.ofEpochMilli(JsonNumbers.unsigned(peer, "update_time"));
            List<String> sample =
                    List.of(
                            Times.local(time, offset),
                            Json.text(peer, "region_id"),
                            Json.text(peer, "hot_region_type"));
            samples.computeIfAbsent(sample, key -> new ArrayList<>()).add(peer);
        }
        List<List<String>> rows = new ArrayList<>();
        samples.forEach((sample, group) -> {
            List<String> row = new ArrayList<>(sample);
            row.addAll(cells(group, names));
            rows.add(row);
        });
        String time = "TIME (" + Times.zone(parser.now(), offset) + ")";
        return new Table(List.of(time, "REGION", "TYPE", "STORES", "BYTES/S", "START KEY"), rows);
    }

    /** Returns the stores of a region's hot peers, the highest rate, and the start key. */
    private static List<String> cells(List<Object> peers, TableNames names) {
        double bytes =
                peers.stream()
                        .mapToDouble(peer -> JsonNumbers.decimal(peer, "flow_bytes", 0))
                        .max()
                        .orElse(0);
        String stores =
                peers.stream()
                        .map(peer -> JsonNumbers.unsigned(peer, "store_id"))
                        .distinct()
                        .sorted()
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(","));
        return List.of(stores, Sizes.text(bytes), names.key(Json.text(peers.get(0), "start_key")));
    }
}
