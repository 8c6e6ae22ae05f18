package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the tables for hotspots, store limits, settings and operators. */
class ColumnsTest {
    private final PdServer pd = PdServer.start();

    @AfterEach
    void stop() {
        pd.close();
    }

    private String shown(String page, String body, String... words) {
        String call = "GET /pd/api/v1/" + page;
        pd.on(
                call,
                200,
                page.startsWith("hotspot/regions") ? Abbreviated.response(call, body) : body);
        String[] line = new String[words.length + 2];
        line[0] = "-u";
        line[1] = pd.url();
        System.arraycopy(words, 0, line, 2, words.length);
        Cli cli = Cli.onTerminal(80, line);
        assertEquals(0, cli.exit(), cli.err());
        return cli.out();
    }

    @Test
    void aHotRegionIsOneRowAndTheHottestComesFirst() {
        String cool = "{\"region_id\":103,\"stores\":[1,2],\"flow_bytes\":9,\"is_leader\":%s,";
        String hot = "{\"region_id\":104,\"stores\":[2,1],\"flow_bytes\":10,\"is_leader\":%s,";
        String rest = "\"store_id\":%s,\"flow_keys\":3,\"flow_query\":4,\"hot_degree\":5}";
        String onFirst =
                String.format(cool + rest, true, 1) + "," + String.format(hot + rest, false, 1);
        String onSecond =
                String.format(cool + rest, false, 2) + "," + String.format(hot + rest, true, 2);

        assertEquals(
                """
                REGION  LEADER  STORES  BYTES/S  KEYS/S  QUERIES/S  DEGREE
                104     2       2,1     10       3       4          5
                103     1       1,2     9        3       4          5
                """,
                shown(
                        "hotspot/regions/write",
                        "{\"as_peer\":{\"1\":{\"statistics\":["
                                + onFirst
                                + "]},\"2\":{\"statistics\":["
                                + onSecond
                                + "]}},\"as_leader\":{}}",
                        "hot",
                        "write"));
    }

    @Test
    void numbersOfStoresAreOneRowAStore() {
        assertEquals(
                """
                STORE  KEYS R  BYTES W
                1      5       7
                2              8
                """,
                shown(
                        "hotspot/stores",
                        "{\"keys-read-rate\":{\"1\":5},\"bytes-write-rate\":{\"1\":7,\"2\":8}}",
                        "hot",
                        "store"));
        assertEquals(
                """
                STORE  ADD-PEER  REMOVE-PEER
                1      15        15
                4                20
                """,
                shown(
                        "stores/limit",
                        "{\"1\":{\"add-peer\":15,\"remove-peer\":15},\"4\":{\"remove-peer\":20}}",
                        "store",
                        "limit"));
    }

    @Test
    void settingsAreAllShownAlsoBesideAList() {
        String out =
                shown(
                        "config/schedule",
                        "{\"a\":1,\"b\":2,\"c\":3,\"d\":4,\"e\":5,\"list\":[{\"t\":\"x\"}]}",
                        "config",
                        "show",
                        "schedule",
                        "-o",
                        "table");

        assertEquals(6, out.lines().count(), out);
    }

    @Test
    void anOperatorIsTakenApart() {
        String operator =
                "admin-transfer-leader {transfer leader: store 1 to 2} (kind:admin,leader,"
                        + " region:4(32, 3), createAt:2026-12-24 21:47:47.387 +0000 UTC"
                        + " m=+54124.96, currentStep:1, steps:[0:{transfer leader from store 1"
                        + " to store 2}], timeout:[1m0s])";
        String ended =
                " finished (finishAt:2026-12-24 21:47:47.557 +0000 UTC m=+54125.13,"
                        + " duration:170ms)";
        String row = "4       admin-transfer-leader {transfer leader: store 1 to 2}  ";

        assertEquals(
                row + "running\n",
                withoutHead(shown("operators", "[\"" + operator + "\"]", "operator", "show")));
        assertEquals(
                row + "success\n",
                withoutHead(
                        shown(
                                "operators/4",
                                "\"status: SUCCESS, operator: " + operator + " finished\"",
                                "operator",
                                "check",
                                "4")));
        String page = "[\"" + operator + ended + "\"]";
        String history = shown("operators/records", page, "operator", "history");
        assertTrue(history.contains("finished after 170ms"), history);
        assertEquals(
                "", withoutHead(shown("operators?kind=admin", "[]", "operator", "show", "admin")));
    }

    private static String withoutHead(String table) {
        return table.substring(table.indexOf('\n') + 1);
    }
}
