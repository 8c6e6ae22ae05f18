package org.pdtoolkit.ctl.command.region;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.HotHistory;
import org.pdtoolkit.api.HistoryApi.HotQuery;
import org.pdtoolkit.api.HistoryApi.HotRow;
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
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.MemberRead;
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

    private static final String EXAMPLE = "pdctl hot history 2h";

    /** The keys that a command line can filter by. */
    private static final List<String> FILTERS =
            List.of(
                    "hot_region_type",
                    "is_leader",
                    "is_learner",
                    "peer_id",
                    "region_id",
                    "store_id");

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
        while (times < Math.min(2, words.size()) && !FILTERS.contains(words.get(times))) {
            times++;
        }
        TimeRange period = period(call, words.subList(0, times));
        HotQuery query = query(period, words.subList(times, words.size()));
        TableRanges table = TableOption.read(call);
        List<String> notes = new ArrayList<>();
        List<HotRow> rows =
                read(call, query, period, notes).stream()
                        .filter(MemberRead::ok)
                        .flatMap(read -> read.value().historyHotRegion().stream())
                        .distinct()
                        // A debug bundle returns all its rows.
                        .filter(query::matches)
                        .filter(row ->
                                table == null
                                        || table.overlaps(
                                                new KeySpan(
                                                        HeatData.key(row.startKey()),
                                                        HeatData.key(row.endKey()))))
                        .sorted(
                                Comparator.comparingLong((HotRow row) -> -row.updateTime())
                                        .thenComparing(HotRow::regionId, Long::compareUnsigned))
                        .toList();
        TimeParser parser = TimeOptions.parser(call);
        call.show(
                new TabularResponse(
                        Json.compact(HotHistory.of(rows)) + "\n",
                        tree -> table(rows, parser, call.names())));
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

    private static HotQuery query(TimeRange period, List<String> words) {
        List<String> types = List.of();
        List<Long> regions = List.of();
        List<Long> stores = List.of();
        List<Long> peers = List.of();
        List<Boolean> leaders = HotQuery.BOTH;
        List<Boolean> learners = HotQuery.BOTH;
        for (int i = 0; i < words.size(); i += 2) {
            String key = words.get(i);
            if (!FILTERS.contains(key) || i + 1 == words.size()) {
                throw CtlException.usage(
                        FILTERS.contains(key)
                                ? "the value of " + key + " is missing"
                                : "'" + key + "' is not a valid filter; expected one of " + FILTERS,
                        "for example: " + EXAMPLE + " region_id 2");
            }
            String value = words.get(i + 1);
            switch (key) {
                case "region_id" -> regions = ids("region id", value);
                case "store_id" -> stores = ids("store id", value);
                case "peer_id" -> peers = ids("peer id", value);
                case "is_leader" -> leaders = flag(value);
                case "is_learner" -> learners = flag(value);
                default -> types = List.of(value);
            }
        }
        return new HotQuery(
                period.until().toEpochMilli(),
                types,
                leaders,
                learners,
                peers,
                regions,
                period.since().toEpochMilli(),
                stores,
                true);
    }

    private static List<Long> ids(String what, String list) {
        return Stream.of(list.split(",", -1))
                .map(id ->
                        Long.parseUnsignedLong(Ids.decimal(id, what, EXAMPLE + " region_id 1,2")))
                .toList();
    }

    private static List<Boolean> flag(String value) {
        return List.of(Values.parseBoolean(value, EXAMPLE + " is_leader true"));
    }

    /** Asks every member, and adds a note for each missing period. */
    private static List<MemberRead<HotHistory>> read(
            Invocation call, HotQuery query, TimeRange period, List<String> notes) {
        Timeline timeline;
        try {
            timeline = Timeline.open(call.client().connection());
        } catch (CtlException e) {
            Cancellation.check();
            notes.add("only the given addresses were asked: " + e.getMessage());
            return call.settings().endpoints().stream()
                    .map(at ->
                            new MemberRead<>("", read(MemberClient.client(call, at), query), null))
                    .toList();
        }
        List<MemberRead<HotHistory>> reads = timeline.readMembers(client -> read(client, query));
        if (!reads.isEmpty() && reads.stream().noneMatch(MemberRead::ok)) {
            throw reads.get(0).failure();
        }
        if (reads.stream().allMatch(r -> !r.ok() || r.value().hasCoverage())) {
            boolean terminal = call.session().console().tty().out();
            timeline.gaps(period, reads).stream()
                    .filter(gap -> gap.deservesNote(terminal))
                    .forEach(gap -> notes.add(gap.text(ZoneId.systemDefault())));
            return reads;
        }
        // An older server has hot regions, but does not report when it recorded them.
        for (MemberRead<HotHistory> read : reads) {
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

    /** Returns the rows that one member has. */
    static HotHistory read(PdClient client, HotQuery query) {
        Request request =
                new Request(
                        "get the hot region history", HistoryApi.HOT_REGIONS, Json.compact(query));
        return Json.read(HistoryApi.HOT_REGIONS, client.call(request.local()).body());
    }

    private static Table table(List<HotRow> peers, TimeParser parser, TableNames names) {
        Map<List<String>, List<HotRow>> samples = new LinkedHashMap<>();
        ZoneId offset = parser.zone().getRules().getOffset(parser.now());
        for (HotRow peer : peers) {
            Instant time = Instant.ofEpochMilli(peer.updateTime());
            List<String> sample =
                    List.of(
                            Times.local(time, offset),
                            Long.toUnsignedString(peer.regionId()),
                            peer.hotRegionType());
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
    private static List<String> cells(List<HotRow> peers, TableNames names) {
        double bytes = peers.stream().mapToDouble(HotRow::flowBytes).max().orElse(0);
        String stores =
                peers.stream()
                        .map(HotRow::storeId)
                        .distinct()
                        .sorted()
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(","));
        return List.of(stores, Sizes.text(bytes), names.key(peers.getFirst().startKey()));
    }
}
