package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.model.StoreStatus;

/**
 * Tests {@code wait}, {@code top} and the store table with the responses of an original PD, which
 * has no explain endpoints. DrainGuideTest covers pd-node.
 */
class StuckSchedulingTest {
    private static final String API = "/pd/api/v1/";
    private static final String REPLICATED = "regions/replicated?startKey=&endKey=";
    private static final String FIRST_REGIONS = "regions/key?key=&limit=256";

    private final Map<String, String> pages = new LinkedHashMap<>();

    StuckSchedulingTest() {
        for (String path : List.of("operators", "health", "schedulers", "config/temporary")) {
            pages.put(path, "[]");
        }
        Stream.of(
                        "config/schedule",
                        "hotspot/stores",
                        "hotspot/regions/write",
                        "hotspot/regions/read")
                .forEach(path -> pages.put(path, "{}"));
        Stream.of("miss", "down", "extra")
                .forEach(kind -> pages.put("regions/check/" + kind + "-peer", "{\"count\":0}"));
        pages.put("regions/count", "{\"count\":0}");
        pages.put(
                "members", Bodies.members("pd1").replaceAll("http://[^\"]*", PdServer.unusedUrl()));
        pages.put(REPLICATED, "\"REPLICATED\"");
        pages.put(FIRST_REGIONS, "{\"regions\":[]}");
        stores("Up", "Up", "Up");
    }

    private void stores(String... states) {
        StringBuilder all = new StringBuilder();
        for (int id = 1; id <= states.length; id++) {
            String store =
"""
    {"store":{"id":%s,"state_name":"%s","last_heartbeat":1700000000000000000,\
    "address":"tikv-%1$s.example.com:20160",\
    "labels":[{"key":"zone","value":"z%1$s"},{"key":"host","value":"host-%1$s"}]},\
    "status":{"leader_count":0,"capacity":"1GiB",\
"available":"1.5KiB","used_size":"2MiB",\
    "region_count":8}}\
"""
                            .formatted(id, states[id - 1]);
            pages.put("store/" + id, store);
            pages.put(
                    "regions/store/" + id + "?distinct",
                    "{\"regions\":[{\"id\":9,"
                            + "\"peers\":[{\"store_id\":1},{\"store_id\":2},{\"store_id\":3}]}]}");
            all.append(id == 1 ? "" : ",").append(store);
        }
        pages.put("stores", "{\"stores\":[" + all + "]}");
        pages.put(StoreStatus.ALL.path().substring(API.length()), pages.get("stores"));
    }

    private Cli run(String line) {
        try (PdServer pd = PdServer.abbreviated()) {
            pages.forEach((path, body) -> pd.on("GET " + API + path, 200, body));
            // An error is wrapped on a terminal, except on one that is wide enough.
            int columns = line.startsWith("wait ") ? 1_000 : 80;
            return Cli.onTerminal(columns, ("-u " + pd.url() + " " + line).split(" ", -1));
        }
    }

    private void assertTimesOut(String condition, String... texts) {
        Cli cli = run("wait " + condition + " --wait 1ms");
        assertEquals(5, cli.exit(), cli.err());
        assertFalse(cli.err().contains("\\u"), cli.err());
        for (String text : texts) {
            assertTrue(cli.err().contains(text), cli.err());
        }
    }

    @ParameterizedTest
    @CsvSource({"halt-scheduling, '\"true\"', false", "replica-schedule-limit, 0, 64"})
    void stoppedRepairIsIdleOnlyIfNothingNeedsRepair(String name, String value, String cure) {
        String step = "next step: pdctl config set " + name + " " + cure;
        pages.put("config/schedule", "{\"" + name + "\":" + value + "}");
        assertEquals(0, run("wait idle").exit());
        assertTrue(run("top --once").out().contains(name));

        pages.put(REPLICATED, "\"INPROGRESS\"");
        assertTimesOut("idle", "do not satisfy their placement rules", step);
        pages.put("regions/check/extra-peer", "{\"count\":2}");
        assertTimesOut("idle", "2 regions have an extra-peer", step);
        pages.put("regions/check/miss-peer", "{\"count\":1}");
        assertTimesOut("idle", "1 region has a miss-peer", step);
        stores("Up", "Up", "Offline");
        assertTimesOut("idle", "store 3 is Offline: 8 regions left", step);
        assertTimesOut("store 3 Tombstone", "store 3 is Offline: 8 regions left", step);
    }

    @Test
    void aFindingWithoutACauseBlocksNothing() {
        pages.put("regions/check/miss-peer", "{\"count\":1,\"regions\":[{\"id\":9}]}");
        pages.put(
                SchedulingApi.EXPLAIN_REGION.at(9).path().substring(API.length()),
                "[{\"who\":\"rule-checker\",\"reason\":\"it will add a peer\"}]");

        assertTimesOut("idle", "1 region has a miss-peer");
    }

    @Test
    void temporaryValuesAndPausesAreNamedWithTheirExpiry() {
        String value = "{\"name\":\"schedule.%s-schedule-limit\",\"value\":\"0\",\"expires_ms\":0}";
        pages.put(
                "config/temporary",
                List.of(value.formatted("leader"), value.formatted("replica")).toString());
        pages.put("regions/check/miss-peer", "{\"count\":1}");
        String state = "-schedule-limit is temporarily 0, until 1970-01-01T00:00:00Z";
        assertTimesOut("idle", "replica" + state, "config delete temporary replica-schedule-limit");
        String top = run("top --once").out();
        assertTrue(top.contains("leader" + state) && top.contains("replica" + state), top);

        pages.put("config/temporary", "[]");
        pages.put("checker/rule?timestamp=true", "{\"paused\":true}");
        stores("Up", "Up", "Offline");
        assertTimesOut("store 3 Tombstone", "rule checker is paused", "temporary rule-checker");
    }

    @Test
    void aDrainHasPdsTimeLeft() {
        stores("Up", "Up", "Offline");
        pages.put("stores/progress?id=3", "{\"left_seconds\":89.5}");
        assertTimesOut("store 3 Tombstone", "8 regions left, about 1m30s to go");
    }

    @Test
    void deadStoresAreNotIdleAlthoughNoRegionReportsThem() {
        stores("Up", "Up", "Disconnected");
        assertTimesOut("idle", "1 region has a peer on a store that sends no heartbeats");
        assertFalse(run("top --once").out().contains("quorum"));

        String lost = "1 region has no quorum: no heartbeat from stores 2, 3";
        stores("Up", "Down", "Disconnected");
        assertTimesOut("idle", lost, "pdctl recover");
        assertTrue(run("top --once").out().contains(lost));
    }

    @Test
    void topNamesEvictions() {
        pages.put(
                "schedulers",
                "[\"evict-leader-scheduler\",\"evict-slow-store-scheduler\","
                        + "\"evict-slow-trend-scheduler\"]");
        pages.put(
                "scheduler-config/evict-leader-scheduler/list", "{\"store-id-ranges\":{\"2\":[]}}");
        pages.put("scheduler-config/evict-slow-store-scheduler/list", "{\"evict-stores\":[3]}");

        String out = run("top --once").out();

        assertTrue(out.contains("store 2: leaders evicted by evict-leader-scheduler"), out);
        assertTrue(
                out.contains("store 3: leaders evicted by evict-slow-store-scheduler (slow disk)"),
                out);
        assertTrue(out.contains("READ/s\n2     Up, evicted"), out);
    }

    @Test
    void explainSaysThatItNeedsPdNode() {
        Cli cli = run("explain store 1");

        assertEquals(1, cli.exit());
        assertTrue(cli.err().contains("needs pd-node"), cli.err());
    }

    @Test
    void storesWithLabelsTakeTwoLinesAt80Columns() {
        stores("Up", "Offline");

        assertEquals(
                """
                ID  STATE    LEADERS  REGIONS  USED  FREE    ADDRESS
                1   Up       0        8        2MiB  1.5KiB  tikv-1.example.com:20160
                    zone=z1,host=host-1
                2   Offline  0        8        2MiB  1.5KiB  tikv-2.example.com:20160
                    zone=z2,host=host-2
                """,
                run("store").out());
    }

    @Test
    void csvHasTheSizesInBytes() {
        List<String> lines = run("store -o csv").out().lines().toList();

        assertTrue(
                lines.get(0)
                        .contains(
                                ",status.used_size,status.capacity_bytes,"
                                        + "status.available_bytes,status.used_size_bytes"),
                lines.get(0));
        assertTrue(
                lines.get(1).contains(",1GiB,1.5KiB,2MiB,1073741824,1536,2097152,"), lines.get(1));
    }

    @Test
    void aServerThatListsNoRepairsIsIdleOnlyByAGuess() {
        assertTrue(run("wait idle").err().contains("pdctl inferred"));

        pages.put(REPLICATED, "\"INPROGRESS\"");
        assertTimesOut("idle", "do not satisfy their placement rules");
        pages.put(FIRST_REGIONS, "{\"regions\":[{\"id\":9}]}");
        assertTimesOut("idle", "no heartbeat yet of some regions");
    }

    @ParameterizedTest
    @CsvSource({
        "2, false, '', no heartbeat yet of 2 regions",
        "0, true, '', no region covers some keys",
        "0, false, '7,8', 2 regions need repair"
    })
    void idleNeedsTheServersWord(int unreported, boolean holes, String queued, String reason) {
        pages.put(
                "regions/repairs?examine=all",
                "{\"unreported\":%d,\"holes\":%s,\"complete\":true,\"queued\":[%s],"
                                .formatted(unreported, holes, queued)
                        + "\"blocked\":[],\"waiting\":[],\"running\":[],\"deferred\":[9]}");

        assertTimesOut("idle", reason);
    }
}
