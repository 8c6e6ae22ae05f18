package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.Console;
import org.w3c.dom.Document;

/**
 * {@code hot map}. In the hour under test, pd1 leads for the first 30 minutes, in which table 45 is
 * written. Then pd2 leads, and index 2 of table 46 is written. Table 47 is read all the time. The
 * members ignore the filters, as a debug bundle does.
 */
class HotMapTest {
    static final String HOUR = " --since 2025-03-01T03:00Z --until 2025-03-01T04:00Z";

    private static final String API = "GET /pd/api/v1/";
    private static final String HEAT = API + "history/heat?*";
    private static final Instant START = Instant.parse("2025-03-01T03:00:00Z");
    private static final List<String> TABLES = List.of("t45", "t46", "t46_i2", "t47");
    private static final long HOT = 4 << 20;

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

    private static String hex(String key) {
        return HexFormat.of().withUpperCase().formatHex(Keys.parse(key, "table"));
    }

    /** Makes a server list these members, from pd2 downwards, and their elections. */
    static void members(PdServer pd, String... urls) {
        List<String> list = new ArrayList<>();
        for (int i = 0; i < urls.length; i++) {
            list.add(
                    "{\"name\":\"pd%d\",\"member_id\":%<d,\"client_urls\":[\"%s\"]}"
                            .formatted(2 - i, urls[i]));
        }
        pd.on(API + "health", 200, list.toString())
                .on(
                        API + "members/elections",
                        200,
                        """
                        [{"time":"2025-03-01T03:30:00Z","leader":"pd2","previous_leader":"pd1",
                        "term":2,"cause":"gone","leaderless_ms":0,"claim_ms":0,"prepare_ms":0},
                         {"time":"2025-03-01T02:00:00Z","leader":"pd1","previous_leader":"",
                        "term":1,"cause":"","leaderless_ms":0,"claim_ms":0,"prepare_ms":0}]\
                        """);
    }

    /** Makes a server respond as pd2. */
    static void secondHalf(PdServer pd) {
        pd.on(HEAT, 200, history("pd2", 30, 90, TABLES.stream().map(HotMapTest::hex).toList()));
    }

    /** Returns a sample for each minute, with ranges that start at the four keys. */
    private static String history(String member, int from, int until, List<String> keys) {
        List<String> samples = new ArrayList<>();
        for (int at = from; at < until; at++) {
            samples.add(
                    """
                    {"since":%d,"until":%d,"ranges":
                     [[0,3,0,0,1],[1,1,%d,0,1],[2,9,0,0,1],[3,1,%d,0,1],[4,20,0,%d,1]]}\
                    """
                            .formatted(
                                    minute(at),
                                    minute(at + 1),
                                    at < 30 ? HOT : 0,
                                    at < 30 ? 0 : HOT / 4,
                                    HOT));
        }
        return """
        {"member":"%s","now":%d,"keys":["","%s"],"samples":%s,
         "periods":[{"since":%d,"until":%d}],"gaps":[]}\
        """
                .formatted(
                        member,
                        minute(90),
                        String.join("\",\"", keys),
                        samples,
                        minute(from),
                        minute(until));
    }

    private void bothMembers() {
        Stream.of(pd1, pd2).forEach(pd -> members(pd, pd2.url(), pd1.url()));
        pd1.on(HEAT, 200, history("pd1", -60, 30, TABLES.stream().map(HotMapTest::hex).toList()));
        secondHalf(pd2);
    }

    private Cli run(String flags) {
        return Cli.run(("-u " + pd2.url() + " hot map " + flags).split(" +", -1));
    }

    /** Runs the command, which must succeed, and returns its lines. */
    private List<String> lines(String flags) {
        Cli cli = run(flags);
        assertEquals(0, cli.exit(), cli.err());
        return cli.out().lines().toList();
    }

    @Test
    void mergesTheMembersSamplesIntoOneMatrix() {
        bothMembers();

        assertEquals(
                List.of("\"(start)\"", "\"t45\"", "\"t46\"", "\"t46_i2\"", "\"t47\""),
                lines(HOUR + " --jq .rows[].label"));
        assertEquals(List.of("60"), lines(HOUR + " --jq .time.step_seconds"));
        assertEquals(List.of("[]"), lines(HOUR + " --jq .time.missing"));
        assertEquals(
                List.of("0", "4194304", "0", "0", "0"),
                lines(HOUR + " --jq .rows[].bytes_per_second[29]"));
        assertEquals(
                List.of("0", "0", "0", "1048576", "0"),
                lines(HOUR + " --jq .rows[].bytes_per_second[30]"));
        assertEquals(
                List.of("0", "0", "0", "0", "4194304"),
                lines(HOUR + " --by read --jq .rows[].bytes_per_second[59]"));
    }

    /** Returns the rows of a drawn map. */
    private static List<String> rows(String map) {
        return map.lines().filter(line -> line.matches(".*[│|]")).toList();
    }

    private static List<String> labels(String map) {
        return rows(map).stream().map(row -> row.substring(0, 17).strip()).toList();
    }

    /** Runs a line in the shell, which unquotes words. The command must succeed. */
    private String drawn(String flags) {
        Cli cli = Cli.script("hot map -o table" + HOUR + " " + flags + "\n", "-u", pd2.url());
        assertEquals(0, cli.exit(), cli.err());
        return cli.out();
    }

    /** Makes pd2 the only member. It writes the third key's range from minute 30 on. */
    private void oneMember(String... keys) {
        members(pd2, pd2.url());
        pd2.on(HEAT, 200, history("pd2", 30, 90, Stream.of(keys).map(HotMapTest::hex).toList()));
    }

    @Test
    void theMapFitsEightyColumnsWithoutColourAndWithoutUtf8() {
        bothMembers();
        String[] args = ("-u " + pd2.url() + " hot map" + HOUR).split(" ", -1);
        String shades = Cli.onTerminal(80, args).out();
        assertEquals(
                "t45              │" + "█".repeat(30) + " ".repeat(30) + "│", rows(shades).get(1));
        assertEquals(
                "t46_i2           │" + " ".repeat(30) + "▒".repeat(30) + "│", rows(shades).get(3));
        assertTrue(shades.contains("▒ 1.0 MiB/s  ▓ 2.3 MiB/s  █ 4.0 MiB/s  ? no data"), shades);

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console.Tty tty = new Console.Tty(false, true, true, 80, 24, false);
        assertEquals(
                0,
                Main.run(
                        args, new Console(InputStream.nullInputStream(), out, out, Map.of(), tty)));
        String ascii = out.toString(StandardCharsets.UTF_8);
        assertEquals(
                "t45              |" + "@".repeat(30) + ".".repeat(30) + "|", rows(ascii).get(1));
        assertTrue(ascii.matches("[ -~\n]*"), ascii);
        assertTrue((shades + ascii).lines().allMatch(line -> line.length() <= 80), shades + ascii);
    }

    @Test
    void aNewTableIsNotHotBeforeItWasSplitOffTheLastRegion() {
        members(pd2, pd2.url());
        pd2.on(
                HEAT,
                200,
                """
                {"member":"pd2","now":%d,"keys":["","%s","%s"],"samples":[
                 {"since":%d,"until":%d,"ranges":[[0,3,0,0,1],[1,1,%d,0,1]]},
                 {"since":%5$d,"until":%d,"ranges":[[0,3,0,0,1],[1,1,0,0,1],[2,1,%6$d,0,1]]}],
                 "periods":[{"since":%4$d,"until":%7$d}],"gaps":[]}\
                """
                        .formatted(
                                minute(90),
                                hex("t45"),
                                hex("t47"),
                                minute(0),
                                minute(30),
                                HOT,
                                minute(60)));
        assertEquals(
                List.of(
                        "[\"(start)\",[0,0]]",
                        "[\"t45\",[" + HOT + ",0]]",
                        "[\"t47\",[0," + HOT + "]]"),
                lines(HOUR + " --jq .rows[]|[.label,.bytes_per_second]"));
    }

    @Test
    void thePeriodOfAMemberThatIsDownIsMissingAndNotIdle() {
        members(pd2, pd2.url(), PdServer.unusedUrl());
        secondHalf(pd2);
        String map = drawn("").replaceAll("\\s+", " ");
        assertTrue(
                map.matches(".*No data from .*: pd1 was the PD leader and cannot be read.*"), map);
        assertFalse(map.contains("pd1 cannot be read"), "the error appears twice: " + map);
        assertEquals(
                List.of("\"2025-03-01T03:30:00Z\""), lines(HOUR + " --jq .time.missing[].until"));
        assertTrue(run(HOUR + " -o csv").err().contains("pd1 cannot be read"));
    }

    @Test
    void aLongerTimeBeforeTheHistoryDoesNotHideAMemberThatIsDown() {
        members(pd2, pd2.url(), PdServer.unusedUrl());
        secondHalf(pd2);
        String day = "--since 2025-02-28T04:00Z --until 2025-03-01T04:00Z -r --jq .time.missing[]";
        assertEquals(
                List.of("2025-03-01T02:00:00Z", "2025-03-01T03:30:00Z"), lines(day + ".until"));
        List<String> reasons = lines(day + ".reason");
        assertEquals("the history begins later", reasons.get(0));
        assertTrue(reasons.get(1).startsWith("pd1 was the PD leader and"), reasons::toString);
    }

    @Test
    void membersMergeTheirSamplesToTheColumnsThatTheSamplesNeed() {
        oneMember("t45", "t46", "t46_i2", "t47");
        String week = "--since 2025-02-22T04:00Z --until 2025-03-01T04:00Z -o table";
        assertEquals(5, rows(String.join("\n", lines(week))).size());
        assertEquals(
                List.of("step=10800000", "step=30000"),
                pd2.requests().stream()
                        .filter(request -> request.contains("history/heat"))
                        .map(request -> request.substring(request.indexOf("step=")))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--prefix t46",
                "--from t45 --to t48",
                "--format hex --prefix 74",
                "--format encode"
            })
    void theFlagsOfTheZoomHintCanBeAdded(String flags) {
        oneMember("t46_i1", "t46_i2('a b')", "t46_i3", "t46_r0");
        String[] hint = drawn(flags).split("To zoom in on the hottest row, add ", -1);
        assertEquals(
                List.of("t46_i2('a b')", "t46_i3", "t46_r0"), labels(drawn(flags + " " + hint[1])));
    }

    @Test
    void theZoomHintKeepsRawKeysIfItCan() {
        oneMember("a", "b c", "d", "\\377");
        assertTrue(drawn("--format raw").endsWith(", add --from 'b c'\n"));
    }

    @Test
    void theZoomHintChangesTheFormatForKeysThatAreNotText() {
        oneMember("t45", "t46", "t46_i2", "t47");
        String[] hint = drawn("--format raw --prefix t").split("replace the key flags with ", -1);
        assertEquals(List.of("t46", "t46_i2", "t47"), labels(drawn(hint[1])));
    }

    @Test
    void aZoomBeyondTheRecordedRangesSaysWhoseLoadItShows() {
        bothMembers();
        assertTrue(drawn("--prefix t45_i7").contains("within one recorded range"));
        assertFalse(drawn("--prefix t46").contains("within one recorded range"));
        assertEquals(2, run(HOUR + " --prefix t45 --from t46").exit());
    }

    @Test
    @Tag("slow")
    void aRedactedBundleIsZoomedByRankAndRejectsRealKeys(@TempDir Path directory) {
        oneMember("t45", "t46", "t46_i2", "t47");
        pd2.on(
                API + "history/heat",
                200,
                history("pd2", 30, 90, TABLES.stream().map(HotMapTest::hex).toList()));
        Path bundle = directory.resolve("b.zip");
        Cli saved = Cli.run("-u", pd2.url(), "debug", "bundle", bundle.toString());
        String command = "hot map -o table" + HOUR + " ";
        Cli whole = TestBundle.run(bundle, command);
        assertEquals(0, whole.exit(), saved.err() + whole.err());
        String[] hint = whole.out().split("To zoom in on the hottest row, add ", -1);
        assertEquals(
                List.of("0000000002", "0000000003", "0000000004"),
                labels(TestBundle.run(bundle, command + hint[1]).out()));
        for (String flags :
                List.of("--prefix t45", "--from t46", "--format hex --to " + hex("t46"))) {
            Cli cli = TestBundle.run(bundle, command + flags);
            assertEquals(1, cli.exit(), flags);
            assertTrue(cli.err().contains("the keys in this bundle are redacted"), cli.err());
        }
    }

    @Test
    void keysStayTextInTheTerminalTheSvgAndCsv(@TempDir Path directory) throws Exception {
        oneMember("</text><script>", "=1+1", "t46_i1('\\033[2J')", "z&]]>\\033[2J");
        Path file = directory.resolve("map.svg");
        assertFalse(drawn("--svg " + file).contains("\u001b"));
        Document svg =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
        assertEquals(0, svg.getElementsByTagName("script").getLength());
        assertTrue(svg.getDocumentElement().getTextContent().contains("</text><script>"));
        List<String> csv = lines(HOUR + " -o csv");
        assertEquals(6, csv.size());
        assertEquals("start_key,end_key,label,regions,bytes_per_second,times", csv.get(0));
        assertTrue(csv.get(1).endsWith(",2025-03-01T03:59:00Z\""), csv.get(1));
        assertTrue(csv.get(3).contains(",'=1+1,"), csv.get(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "[]|expected an object",
                "{'keys':['']}|the field 'samples' is missing",
                "{'keys':['zz'],'samples':[]}|hexadecimal",
                "{'keys':[''],'samples':[{'since':1,'until':2,'ranges':[[0,1]]}]}"
                        + "|fewer than five fields",
                "{'keys':[''],'samples':[{'since':1,'until':2,'ranges':[[1,1,0,0,1]]}]}|not listed",
                "{'keys':[''],'samples':[{'since':1,'until':2,"
                        + "'ranges':[[0,1,0,0,1],[0,1,0,0,1]]}]}|key order",
                "{'keys':[''],'samples':[{'since':2,'until':1,'ranges':[]}]}|invalid period",
                "{'keys':[''|end-of-input"
            })
    void aMalformedResponseIsAnError(String body, String problem) {
        members(pd2, pd2.url());
        String head = "{'member':'pd2','now':1,'periods':[],'gaps':[],'keys'";
        pd2.on(HEAT, 200, body.replace("{'keys'", head).replace('\'', '"'));
        Cli cli = run(HOUR);
        assertEquals(1, cli.exit(), cli.err());
        assertTrue(cli.err().contains("is malformed") && cli.err().contains(problem), cli.err());
    }

    @Test
    void pdServerShowsOnlyItsHotRegionsAndSaysSo() {
        members(pd2, pd2.url());
        pd2.on(
                API + "hotspot/regions/history",
                200,
                """
                {"history_hot_region":[{"update_time":%d,"hot_region_type":"write",
                "region_id":2,"peer_id":3,"store_id":1,"is_leader":true,"is_learner":false,
                "hot_degree":4,"key_rate":0,"query_rate":0,
                 "flow_bytes":%d,"start_key":"%s","end_key":"%s"}]}\
                """
                        .formatted(minute(52), HOT, hex("t45"), hex("t46")));
        assertEquals(
                List.of("[0]", "[4194304]", "[0]"),
                lines(HOUR + " --jq .rows[].bytes_per_second|tojson -r"));
        assertTrue(run(HOUR + " -o json").err().contains("records only hot regions"));
    }
}
