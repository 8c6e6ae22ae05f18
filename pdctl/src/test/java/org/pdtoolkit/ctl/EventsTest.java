package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the events that {@code events} reports when the cluster changes between polls. */
class EventsTest {
    private static final String API = "GET /pd/api/v1/";

    private static final String RECORDS = API + "operators/records";
    private static final String MERGE = "merge {x} (kind:a, region:5(1, 2), z)";
    private static final String MOVE = "move {y} (kind:a, region:6(1, 2), z)";

    private static String stores(String state) {
        return "{\"stores\":[{\"store\":{\"id\":4,\"state_name\":\""
                + state
                + "\"},\"status\":{\"leader_count\":0,\"region_count\":0}}]}";
    }

    private static String ended(String operator, String how, String time) {
        return "[\""
                + operator
                + how
                + " (finishAt:2026-01-02 "
                + time
                + ".5 +0100 CET m=+1.5, duration:356ms)\"]";
    }

    /** Returns a mock cluster whose state never changes. */
    private static PdServer quiet() {
        return PdServer.abbreviated()
                .on(API + "health", 200, "[]")
                .on(API + "hotspot/stores", 200, "{}")
                .on(API + "hotspot/regions/write", 200, "{}")
                .on(API + "hotspot/regions/read", 200, "{}")
                .on(API + "regions/count", 200, "{\"count\":1}")
                .on(RECORDS, 500, "\"[PD:operator:ErrOperatorNotFound]operator not found\"");
    }

    @Test
    void reportsLeaderAndStoreChanges() {
        try (PdServer pd = quiet()) {
            pd.on(API + "members", 200, Bodies.members("pd1"))
                    .on(API + "members", 200, Bodies.members("pd2"))
                    .on(API + "stores", 200, stores("Up"))
                    .on(API + "stores", 200, stores("Disconnected"))
                    .on(API + "operators", 200, "[]")
                    .on(API + "operators", 200, "[\"" + MERGE + "\"]");

            Cli cli = Cli.run("-u", pd.url(), "events", "-o", "csv");

            assertEquals(0, cli.exit(), cli.err());
            String[] lines = cli.out().split("\n");
            assertEquals(4, lines.length, cli.out());
            assertEquals(
                    "time,event,kind,region,store,member,regions,stores,count,ranges,details",
                    lines[0]);
            assertTrue(
                    lines[1].endsWith("Z,pd2 is now the PD leader,leader,,,pd2,,,,,"), cli.out());
            assertTrue(lines[2].endsWith("Z,store 4 is Disconnected,store,,4,,,,,,"), cli.out());
            assertTrue(
                    lines[3].endsWith("Z,region 5: merge {x} started,operator,5,,,,,,,"),
                    cli.out());
        }
    }

    /**
     * Checks that an operator that starts and finishes between two polls is reported. On a fast
     * cluster, most operators do.
     */
    @Test
    void reportsOperatorsThatFinishBetweenPolls() {
        try (PdServer pd = quiet()) {
            pd.on(API + "members", 200, Bodies.members("pd1"))
                    .on(API + "stores", 200, stores("Up"))
                    .on(API + "operators", 200, "[]")
                    .on(RECORDS, 200, ended(MERGE, " finished", "11:00:00"))
                    .on(RECORDS + "?from=1767348000", 200, ended(MOVE, " timeout", "11:00:01"));

            Cli cli = Cli.run("-u", pd.url(), "events", "-o", "csv");

            assertEquals(0, cli.exit(), cli.err());
            String says = "Z,region 5: merge {x} finished after 356ms,operator,5,,,,,,,\n";
            assertTrue(cli.out().endsWith(says), cli.out());
        }
    }

    @Test
    void followPrintsTheInitialState() throws Exception {
        try (PdServer pd = quiet()) {
            pd.on(API + "members", 200, Bodies.members("pd1"))
                    .on(API + "stores", 200, stores("Up"))
                    .on(API + "operators", 200, "[\"" + MERGE + "\"]");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            String[] words = {"-u", pd.url(), "events", "-f", "-o", "tsv"};
            InputStream in = InputStream.nullInputStream();
            Thread follows =
                    new Thread(
                            () -> Main.run(words, in, out, new ByteArrayOutputStream(), Map.of()));
            follows.start();
            // Wait for the request for operator records, which the command sends only after it has
            // printed the initial state.
            pd.awaitRequest(RECORDS);
            follows.interrupt();

            String text = out.toString(StandardCharsets.UTF_8);
            assertTrue(text.contains("Z\tpd1 is the PD leader\tleader\t"), text);
            assertTrue(text.contains("Z\tmembers: 3 healthy\tsummary\t"), text);
            assertTrue(text.contains("Z\tstores: 1 Up; regions: 1\tsummary\t"), text);
            assertTrue(text.contains("Z\tregion 5: merge {x} is running\toperator\t5\t"), text);
        }
    }

    /**
     * Checks that the first line is printed before the full cluster state is read, which is slow on
     * a busy PD.
     */
    @Test
    void theFirstLineNeedsOneAnswerOnly() throws Exception {
        try (PdServer pd = quiet()) {
            pd.on(API + "members", 200, Bodies.members("pd1")).stall(API + "stores");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            String[] words = {"-u", pd.url(), "events", "-f", "-o", "tsv"};
            InputStream in = InputStream.nullInputStream();
            new Thread(() -> Main.run(words, in, out, new ByteArrayOutputStream(), Map.of()))
                    .start();
            pd.awaitRequest(API + "stores");

            String text = out.toString(StandardCharsets.UTF_8);
            assertTrue(text.endsWith("Z\tpd1 is the PD leader\tleader\t\t\tpd1\t\t\t\t\t\n"), text);
        }
    }

    @Test
    void aLongEventWrapsBetweenWords() {
        String move =
                "balance-region {mv peer: store [1] to [4], then some more words}"
                        + " (kind:a, region:6(1, 2), z)";
        try (PdServer pd = quiet()) {
            pd.on(API + "members", 200, Bodies.members("pd1"))
                    .on(API + "stores", 200, stores("Up"))
                    .on(API + "operators", 200, "[]")
                    .on(API + "operators", 200, "[\"" + move + "\"]");

            String out = Cli.onTerminal(80, "-u", pd.url(), "events").out();

            assertEquals(
                    "  region 6: balance-region {mv peer: store [1] to [4], then some"
                            + " more\n          words} started\n",
                    out.substring("12:00:00".length()));
        }
    }
}
