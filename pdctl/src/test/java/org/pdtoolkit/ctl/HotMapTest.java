package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.keys.Keys;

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

    private final PdServer pd1 = PdServer.start();
    private final PdServer pd2 = PdServer.start();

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
                        [{"time":"2025-03-01T03:30:00Z","leader":"pd2","previous_leader":"pd1"},
                         {"time":"2025-03-01T02:00:00Z","leader":"pd1","previous_leader":""}]""");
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
                     [[0,3,0,0,1],[1,1,%d,0,1],[2,9,0,0,1],[3,1,%d,0,1],[4,20,0,%d,1]]}"""
                            .formatted(
                                    minute(at),
                                    minute(at + 1),
                                    at < 30 ? HOT : 0,
                                    at < 30 ? 0 : HOT / 4,
                                    HOT));
        }
        return """
               {"member":"%s","now":%d,"keys":["","%s"],"samples":%s,
                "periods":[{"since":%d,"until":%d}],"gaps":[]}"""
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
}
