package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.timeline.Timeline;

/**
 * The commands that merge the members' histories. In the hour under test, pd1 leads for the first
 * 30 minutes and pd2 afterwards. The members ignore the filters, as a debug bundle does.
 */
class TimelineTest {
    private static final String API = "GET /pd/api/v1/";
    private static final Instant START = Instant.parse("2025-03-01T03:00:00Z");
    private static final String HOUR = " --since 2025-03-01T03:00Z --until 2025-03-01T04:00Z";
    private static final String EVENTS = API + "history/events?*";
    private static final String HOT = API + "hotspot/regions/history";
    private static final String AUDIT = API + "audit?serializable=true&limit=100";
    private static final String ELECTED =
            "03:30:00 pd2 is now the PD leader (pd1 crashed or lost its connection; the election"
                    + " took 420 ms)";
    private static final String CHANGED =
            "03:20:00 alice changed store-limit.4.add-peer: 15 -> 1 (POST store/4/limit, audit 7)";

    private final PdServer pd1 = PdServer.abbreviated();
    private final PdServer pd2 = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd1.close();
        pd2.close();
    }

    private static long minute(int minute) {
        return START.plusSeconds(60L * minute).toEpochMilli();
    }

    /** Makes the servers list these members, from pd2 downwards. */
    private void members(String... urls) {
        List<String> list = new ArrayList<>();
        for (int i = 0; i < urls.length; i++) {
            list.add(
                    "{\"name\":\"pd%d\",\"member_id\":%<d,\"client_urls\":[\"%s\"]}"
                            .formatted(2 - i, urls[i]));
        }
        Stream.of(pd1, pd2).forEach(pd -> pd.on(API + "health", 200, list.toString()));
    }

    private void replicatedData(int auditStatus) {
        String elections =
                """
                [{"time":"2025-03-01T03:30:00Z","leader":"pd2","previous_leader":"pd1",
                  "term":2,"cause":"gone","leaderless_ms":400,"claim_ms":15,"prepare_ms":5},
                 {"time":"2025-03-01T02:00:00Z","leader":"pd1","previous_leader":"",
                "term":1,"cause":"","leaderless_ms":0,"claim_ms":0,"prepare_ms":0}]\
                """;
        String audit =
                """
                [{"number":7,"time":"2025-03-01T03:20:00Z","certificate":"alice","method":"POST",
                  "target":"/pd/api/v1/store/4/limit","status":200,"intact":true,
                  "changes":[{"field":"4.add-peer","before":15,"after":1}]}]\
                """;
        for (PdServer pd : List.of(pd1, pd2)) {
            pd.on(API + "members/elections", 200, elections)
                    .on(AUDIT, auditStatus, auditStatus == 200 ? audit : "permission denied");
        }
    }

    private static String coverage(String member, String gaps) {
        boolean first = member.equals("pd1");
        return "\"now\":%d,\"periods\":[{\"since\":%d,\"until\":%d}],\"gaps\":[%s]"
                .formatted(minute(90), minute(first ? -60 : 30), minute(first ? 30 : 90), gaps);
    }

    private static String page(String member, String next, String gaps, String... newestFirst) {
        return "{\"member\":\"%s\",\"next\":\"%s\",\"events\":%s,%s}"
                .formatted(member, next, List.of(newestFirst), coverage(member, gaps));
    }

    /** Returns an event. Each range is written as region:start:end. */
    private static String event(int minute, String kind, String text, int store, String... ranges) {
        List<String> ids = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        for (String range : ranges) {
            String[] parts = range.split(":", -1);
            ids.add(parts[0]);
            keys.add(
                    "{\"region_id\":%s,\"start_key\":\"%s\",\"end_key\":\"%s\"}"
                            .formatted(parts[0], parts[1], parts[2]));
        }
        return """
        {"time":%d,"kind":"%s","text":"%s","store_ids":[%d],"region_ids":%s,"ranges":%s,
         "count":0,"fields":{"status":"finished","duration_ms":"30"}}\
        """
                .formatted(minute(minute), kind, text, store, ids, keys);
    }

    private void histories() {
        replicatedData(200);
        pd1.on(
                EVENTS,
                200,
                page(
                        "pd1",
                        "",
                        "",
                        event(25, "operator", "region 8: a {b} finished after 30ms", 1, "8::62"),
                        event(15, "split", "region 2 was split", 1, "2::", "8::62", "2:62:"),
                        event(10, "store", "store 4 is Down", 4),
                        event(5, "quorum", "region 2 lost its quorum", 4, "2::"),
                        event(-5, "store", "store 4 joined", 4)));
        pd2.on(
                EVENTS,
                200,
                page(
                        "pd2",
                        "",
                        "",
                        event(50, "quorum", "region 2 regained its quorum", 1, "2::"),
                        event(45, "merge", "region 8 was merged", 1, "2::", "8::62", "2:62:"),
                        event(40, "operator", "region 2: c {d} finished after 30ms", 1, "2:62:")));
    }

    private Cli run(String line) {
        return Cli.run(("-u " + pd2.url() + " " + line).split(" "));
    }

    /** Runs a command that must succeed, and returns its lines without the date. */
    private List<String> lines(String line) {
        Cli cli = run(line);
        assertEquals(0, cli.exit(), cli.err());
        return cli.out().lines().map(l -> l.replaceFirst("^2025-03-01T(.{8})Z", "$1")).toList();
    }

    @Test
    void mergesMembersElectionsAndChangesInOrder() {
        members(pd2.url(), pd1.url());
        histories();

        assertEquals(
                List.of(
                        "03:05:00 region 2 lost its quorum",
                        "03:10:00 store 4 is Down",
                        "03:15:00 region 2 was split (at b)",
                        CHANGED,
                        "03:25:00 region 8: a {b} finished after 30ms",
                        ELECTED,
                        "03:40:00 region 2: c {d} finished after 30ms",
                        "03:45:00 region 8 was merged",
                        "03:50:00 region 2 regained its quorum"),
                lines("events" + HOUR));
        assertEquals(
                List.of("03:10:00 store 4 is Down", CHANGED),
                lines("events --store 4 --kind store,change --kind leader" + HOUR));
        assertEquals(
                List.of("\"split\"", "\"operator\"", "\"merge\""),
                lines("events --region 8 --jq .kind" + HOUR));
        List<String> csv = lines("events -o csv" + HOUR);
        assertEquals(
                "time,event,kind,region,store,member,regions,stores,count,ranges,details",
                csv.get(0));
        assertEquals(10, csv.size());
    }

    @Test
    void aReplicatedEventIsShownOnceWithTheMemberThatRecordedIt() {
        members(pd2.url(), pd1.url());
        replicatedData(200);
        String own = event(10, "member", "member pd1 started", 4);
        String lost =
                event(20, "member", "member pd3 started", 2)
                        .replace("{\"time", "{\"member\":\"pd3\",\"time");
        pd1.on(EVENTS, 200, page("pd1", "", "", lost, own));
        pd2.on(
                EVENTS,
                200,
                page("pd2", "", "", lost, own.replace("{\"time", "{\"member\":\"pd1\",\"time")));

        assertEquals(
                List.of("\"pd1\"", "\"pd3\""), lines("events --kind member --jq .member" + HOUR));
    }

    @Test
    void aTerminalShowsLocalTimesUnderTheDateAndZone() {
        members(pd2.url(), pd1.url());
        histories();
        Instant time = Instant.ofEpochMilli(minute(30));
        ZoneId zone = ZoneId.systemDefault();

        Cli cli =
                Cli.onTerminal(80, ("-u " + pd2.url() + " events --kind leader" + HOUR).split(" "));

        String[] local = Times.local(time, zone).split(" ", -1);
        assertEquals(
                List.of(
                        local[0] + " (" + Times.zone(time, zone) + ")",
                        local[1] + "  leader    pd2 is now the PD leader (pd1 crashed or lost its",
                        " ".repeat(20) + "connection; the election took 420 ms)"),
                cli.out().replaceAll("\u001b\\[[\\d;]*m", "").lines().toList());
    }

    @ParameterizedTest
    @CsvSource({
        "down, cannot be read",
        "removed, is no longer a member",
        "old, runs a release that keeps no history",
        "proxied, cannot be read (pd2 responds at its address)"
    })
    void namesThePeriodOfAFormerLeader(String state, String reason) {
        replicatedData(200);
        pd2.on(EVENTS, 200, page("pd2", "", "", event(40, "store", "store 4 is Up", 4)));
        switch (state) {
            case "down" -> members(pd2.url(), PdServer.unusedUrl());
            case "removed" -> members(pd2.url());
            default -> members(pd2.url(), pd1.url());
        }
        if (state.equals("proxied")) {
            pd1.on(EVENTS, 200, page("pd2", "", "", event(40, "store", "store 4 is Up", 4)));
        }

        List<String> lines = lines("events --kind store" + HOUR);

        String gap = "03:00:00 missing from 2025-03-01 03:00:00 to 03:30:00 UTC: ";
        assertTrue(
                lines.get(0).startsWith(gap + "pd1 was the PD leader and " + reason), "" + lines);
        assertEquals(List.of("03:40:00 store 4 is Up"), lines.subList(1, lines.size()));
        assertTrue(run("events --jq empty" + HOUR).err().contains(reason));
    }

    @Test
    void anEventOfSeveralTablesNamesSomeAndCountsTheOthers() throws IOException {
        members(pd2.url());
        replicatedData(200);
        try (RecordedTidb tidb = new RecordedTidb(line -> line)) {
            List<String> ranges =
                    Stream.of(tidb.id("orders"), tidb.id("visits"), 9_001L, 9_002L)
                            .map(TableKeys::table)
                            .map(span ->
                                    ("{\"region_id\":2,\"start_key\":\"%s\","
                                                    + "\"end_key\":\"%s\"}")
                                            .formatted(
                                                    RegionScan.hex(span.start()),
                                                    RegionScan.hex(span.end())))
                            .toList();
            String event =
                    event(40, "quorum", "regions lost quorum", 4)
                            .replaceFirst("}\\s*$", ",\"ranges\":" + ranges + "}");
            pd2.on(EVENTS, 200, page("pd2", "", "", event));

            String out =
                    run("events --kind quorum --names --tidb " + tidb.tidb.hostAndPort() + HOUR)
                            .out();

            assertTrue(
                    out.contains("lost quorum (shop.orders, shop.visits and 2 more tables)"), out);
        }
    }

    @Test
    void aLostQuorumNamesTheTablesThatShareTheRegion() throws IOException {
        members(pd2.url());
        replicatedData(200);
        try (RecordedTidb tidb = new RecordedTidb(line -> line)) {
            String start = RegionScan.hex(TableKeys.table(tidb.id("orders")).start());
            String ranges =
                    ",\"ranges\":[{\"region_id\":2,\"start_key\":\""
                            + start
                            + "\",\"end_key\":\"\"}]}";
            String event = event(40, "quorum", "lost quorum", 4).replaceFirst("}\\s*$", ranges);
            pd2.on(EVENTS, 200, page("pd2", "", "", event));

            String out =
                    run("events --kind quorum --names --tidb " + tidb.tidb.hostAndPort() + HOUR)
                            .out();

            assertTrue(
                    out.contains("(shop.orders, shop.") && out.contains("maybe other tables)"),
                    out);
        }
    }

    @Test
    void aMemberThatDidNotLeadLeavesNoGap() {
        members(pd2.url(), PdServer.unusedUrl());
        histories();

        Cli cli = run("events --kind store --since 2025-03-01T03:31Z --until 03:59Z");

        assertEquals("", cli.out());
        assertTrue(cli.err().contains("; it did not lead in this period"), cli.err());
        assertTrue(cli.err().contains("found no events from"), cli.err());
    }

    @Test
    void namesLostRecordsAnUnreadableAuditLogAndTheLimit() {
        members(pd2.url(), pd1.url());
        replicatedData(403);
        String full =
                ("{\"since\":%d,\"until\":%d,\"stream\":\"events\","
                                + "\"cause\":\"disk-full\",\"records\":12}")
                        .formatted(minute(2), minute(3));
        pd1.on(EVENTS, 200, page("pd1", "", full));
        pd2.on(EVENTS, 200, page("pd2", "x", "", event(43, "store", "c", 4)))
                .on(EVENTS, 200, page("pd2", "y", "", event(42, "store", "b", 4)))
                .on(EVENTS, 200, page("pd2", "z", "", event(41, "store", "a", 4)));

        List<String> lines = lines("events --limit 2" + HOUR);

        assertTrue(
                lines.get(0).contains("to 04:00:00 UTC: the audited changes (they need the"),
                "" + lines);
        assertTrue(lines.get(1).contains("to 03:42:00 UTC: only the newest 2 events"), "" + lines);
        assertTrue(lines.get(2).endsWith("pd1 lost 12 records because its disk was full"));
        assertEquals(List.of("03:42:00 b", "03:43:00 c"), lines.subList(3, lines.size()));
        assertTrue(
                pd2.requests().stream().anyMatch(request -> request.endsWith("&limit=1&after=y")));
    }

    @Test
    void aLongHistoryIsCutToTheNewestThousandEvents() {
        members(pd2.url(), pd1.url());
        replicatedData(200);
        pd1.on(EVENTS, 200, page("pd1", "", ""));
        String[] events = new String[1_001];
        Arrays.fill(events, event(40, "store", "a", 4));
        pd2.on(EVENTS, 200, page("pd2", "more", "", events));

        Cli cli = run("events --kind store" + HOUR);

        assertEquals(1_001, cli.out().lines().count(), cli.err());
        assertTrue(cli.err().contains("only the newest 1000 events are shown"), cli.err());
        assertEquals(1, pd2.requests().stream().filter(r -> r.contains("history/events")).count());
    }

    @Test
    void listsDeniedRequestsExceptThoseOfTheTimelineItself() {
        members(pd2.url(), pd1.url());
        pd1.on(EVENTS, 200, page("pd1", "", ""));
        pd2.on(EVENTS, 200, page("pd2", "", ""));
        String denial =
                """
                {"number":%d,"time":"2025-03-01T03:20:00Z","certificate":"grafana","method":"GET",
                 "target":"%s","status":403,"result":"permission denied: no","intact":true}\
                """;
        String audit =
                List.of(denial.formatted(9, AUDIT.substring(4)), denial.formatted(8, "/metrics"))
                        .toString();
        Stream.of(pd1, pd2).forEach(pd -> pd.on(AUDIT, 200, audit));

        assertEquals(
                List.of("03:20:00 grafana sent GET /metrics (denied, audit 8)"),
                lines("events --kind change" + HOUR));
    }

    @Test
    void aCallerWithoutARoleGetsTheDenial() {
        members(pd2.url());
        pd2.on(EVENTS, 403, "permission denied: cert:nobody has no role");

        Cli cli = run("events" + HOUR);

        assertEquals(8, cli.exit(), cli.err());
        assertTrue(cli.err().contains("cert:nobody has no role"), cli.err());
    }

    @ParameterizedTest
    @CsvSource({"table", "csv", "raw"})
    void controlCharactersAndFormulasStayText(String format) {
        members(pd2.url(), pd1.url());
        replicatedData(200);
        pd1.on(EVENTS, 200, page("pd1", "", ""));
        String text = "=1+1 \\u001b]0;x\\u0007\\n03:59:00 forged";
        pd2.on(EVENTS, 200, page("pd2", "", "", event(40, "store", text, 4)));
        String line = "-u " + pd2.url() + " events --kind store -o " + format + HOUR;

        String out = Cli.onTerminal(200, line.split(" ")).out();

        assertTrue(out.contains("1+1"), out);
        assertFalse(out.contains("\u001b]") || out.contains("\u0007"), out);
        if (format.equals("csv")) {
            assertFalse(out.contains(",=1") || out.contains(",\"=1"), out);
        } else {
            assertFalse(out.contains("\n03:59:00"), out);
        }
    }

    @Test
    void theTimeBeforeTheFirstElectionIsNoGap() {
        members(pd2.url(), pd1.url());
        histories();

        Cli cli = run("events --kind member --since 2025-01-01 --until 2025-03-01T04:00Z");

        assertEquals("", cli.out());
        assertTrue(cli.err().contains("note: the history begins at "), cli.err());
    }

    @Test
    void aServerWithoutAHistoryDoesNotLookQuiet() {
        members(pd2.url(), pd1.url());

        assertEquals(
                List.of(
                        "03:00:00 missing from 2025-03-01 03:00:00 to 04:00:00 UTC: pd-server"
                                + " keeps no history"),
                lines("events" + HOUR));
        assertTrue(run("events" + HOUR).err().contains("this period is incomplete"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    []      | ["x"]   | alice sent POST a {"b":1} (audit 7)
                    null    | "order" | alice sent POST a {"b":1} (audit 7)
                    "8.1.0" | "8.5.0" | alice sent POST a {"b":1} ("8.1.0" -> "8.5.0", audit 7)
                    """)
    void aChangeWithoutAFieldNameShowsItsRequest(String before, String after, String text) {
        members(pd2.url(), pd1.url());
        String audit =
                """
                [{"number":7,"time":"2025-03-01T03:20:00Z","certificate":"alice","method":"POST",
                  "target":"/pd/api/v1/a","body":"{\\"b\\":1}","status":200,"intact":true,
                  "changes":[{"field":"","before":%s,"after":%s}]}]\
                """
                        .formatted(before, after);
        Stream.of(pd1, pd2).forEach(pd -> pd.on(AUDIT, 200, audit));

        assertEquals("03:20:00 " + text, lines("events --kind change" + HOUR).get(1));
    }

    @Test
    void followsARegionThatNoLongerExistsAndAKey() {
        members(pd2.url(), pd1.url());
        histories();
        List<String> expected =
                List.of(
                        "03:05:00 region 2 lost its quorum",
                        "03:15:00 region 2 was split (at b)",
                        "03:25:00 region 8: a {b} finished after 30ms",
                        "03:45:00 region 8 was merged",
                        "03:50:00 region 2 regained its quorum");

        assertEquals(expected, lines("region history 8" + HOUR));
        assertEquals(expected, lines("region history key --format raw a" + HOUR));
        assertFalse(lines("region history key 62" + HOUR).contains(expected.get(2)));
        assertEquals(
                expected.subList(4, 5),
                lines("region history 8 --since 2025-03-01T03:46Z --until 04:00Z"));
    }

    @Test
    void operatorHistoryIncludesEarlierLeaders() {
        members(pd2.url(), pd1.url());
        histories();
        pd2.on(
                API + "operators/records?*",
                500,
                "\"[PD:operator:ErrOperatorNotFound]operator not found\"");

        List<String> rows = lines("operator history 2025-03-01T03:00Z -o table");

        assertEquals(3, rows.size(), "" + rows);
        assertTrue(rows.get(1).matches("8 +a \\{b} +finished after 30ms +2025-.*"), "" + rows);
        assertTrue(rows.get(2).startsWith("2 "), "" + rows);
        assertTrue(pd1.requests().toString().contains("until=" + Timeline.OPEN_END.toEpochMilli()));
    }

    @Test
    void operatorHistoryDoesNotReadEventsThatTheLeaderStillHas() {
        members(pd2.url(), pd1.url());
        histories();
        String record =
                "e {f} (kind:leader, region:3(1, 1)) finished (finishAt:2025-03-01 03:55:00 +0000"
                        + " UTC, duration:1s)";
        pd2.on(API + "operators/records?*", 200, "[\"" + record + "\"]");
        long earliest = Instant.now().minusSeconds(600).toEpochMilli();

        List<String> rows = lines("operator history 2025-03-01T03:00Z -o table");

        assertEquals(4, rows.size(), "" + rows);
        long until = Long.parseLong(pd1.requests().toString().replaceAll(".*until=(\\d+).*", "$1"));
        assertTrue(earliest <= until && until <= Instant.now().minusSeconds(600).toEpochMilli());
    }

    private static String hot(String member, int minute) {
        String peer =
                """
                {"update_time":%d,"region_id":2,"store_id":%d,"hot_region_type":"write",
                 "peer_id":3,"is_leader":true,"is_learner":false,"hot_degree":4,
                "flow_bytes":2097152,"key_rate":0,"query_rate":0,"start_key":"62","end_key":""}\
                """;
        return "{\"history_hot_region\":[%s,%s],%s}"
                .formatted(
                        peer.formatted(minute(minute), 1),
                        peer.formatted(minute(minute), 4),
                        coverage(member, ""));
    }

    @Test
    void hotHistoryReadsEveryMemberOnce() {
        members(pd2.url(), pd1.url());
        replicatedData(200);
        pd1.on(HOT, 200, hot("pd1", 10)).on(HOT, 200, hot("pd1", 10)).on(HOT, 503, "busy");
        pd2.on(HOT, 200, hot("pd2", 40));

        List<String> rows = lines("hot history -o table" + HOUR);
        assertEquals(3, rows.size(), "" + rows);
        assertTrue(rows.get(2).matches("2025-\\S+ \\S+ +2 +write +1,4 +2.0 MiB +b"), "" + rows);
        String released = "hot history " + minute(0) + " " + minute(40) + " store_id 4";
        assertEquals(List.of("2"), lines(released + " --jq .history_hot_region|length"));

        Cli partial = run(released);
        assertEquals(0, partial.exit(), partial.err());
        assertTrue(partial.err().contains("pd1 was the PD leader and cannot be"), partial.err());
    }

    @ParameterizedTest
    @CsvSource({
        "2021-08-18 2021-09-18, no member has a record",
        "2021-08-18 2025-03-01T04:00Z, the history begins at"
    })
    void hotHistoryMentionsAnUnrecordedPeriodOnlyOnATerminal(String period, String note) {
        members(pd2.url(), pd1.url());
        replicatedData(200);
        pd1.on(HOT, 200, hot("pd1", 10));
        pd2.on(HOT, 200, hot("pd2", 40));
        String[] words = ("-u " + pd2.url() + " hot history " + period).split(" ");

        Cli script = Cli.run(words);

        assertEquals(0, script.exit(), script.err());
        assertEquals("", script.err());
        String terminal = Cli.onTerminal(200, words).err();
        assertTrue(terminal.contains(note), terminal);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    events --since 5               | add a unit
                    events --kind stores           | expected leader, member, store
                    events --store 1,x             | not a valid store id
                    events --limit 0               | expected 1 to 100000
                    events --until 1h -f           | cannot be combined with --until
                    region history                 | needs ID
                    region history key xyz         | not a valid hexadecimal key
                    hot history 2h --since 1h      | START alone, or --since
                    """)
    void rejectsBadInputBeforeAnyRequest(String line, String message) {
        Cli cli = run(line);

        assertEquals(2, cli.exit(), cli.err());
        assertTrue(cli.err().contains(message), cli.err());
        assertEquals(List.of(), pd2.requests());
    }
}
