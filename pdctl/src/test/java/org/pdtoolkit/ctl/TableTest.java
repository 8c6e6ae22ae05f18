package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Json;

/** {@code table}, {@code --table} and table names, with the responses of a real TiDB. */
class TableTest {
    private static final String ONE_REGION =
            """
            pd /pd/api/v1/regions/key?key= 200 \
            {"regions":[{"id":2,"start_key":"","end_key":"",%s}]}\
            """;
    private static final String HOT =
            """
            pd /pd/api/v1/hotspot/regions/write 200 {"as_leader":{"1":{"statistics":\
            [{"region_id":%s,"flow_bytes":2048},{"region_id":999}]}}}\
            """;
    private static final String FIGURES = "[.database, .table, .regions, .size_mib] | @tsv";

    private RecordedTidb cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new RecordedTidb(line -> line);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void restart(UnaryOperator<String> edit) throws IOException {
        cluster.close();
        cluster = new RecordedTidb(edit);
    }

    private String piped(String line) {
        Cli cli = Cli.run(cluster.args(line));
        assertEquals(0, cli.exit(), cli.err());
        return cli.out();
    }

    private String shown(String line) {
        Cli cli = Cli.onTerminal(160, cluster.args(line));
        assertEquals(0, cli.exit(), cli.err());
        return cli.out().replaceAll(" +", " ");
    }

    @Test
    void theListAndEachTableAgreeWithTikvRegionStatus() {
        String own = "select(.database == \"shop\" or .database == \"我的 库\")";
        assertEquals(
                cluster.regionStatus,
                piped("table -o raw --jq '.[] | " + own + " | " + FIGURES + "'")
                        .lines()
                        .sorted()
                        .toList());
        for (String row : cluster.regionStatus) {
            String[] fields = row.split("\t", -1);
            assertEquals(
                    row + "\n",
                    piped(
                            "table '"
                                    + fields[0]
                                    + "."
                                    + fields[1]
                                    + "' -o raw --jq '"
                                    + FIGURES
                                    + "'"));
        }
    }

    @Test
    void theListIsSortedLimitedAndWithoutViews() {
        assertEquals(
                "orders\n",
                piped(
                        "table shop --sort regions -o raw --jq '.[].table | select(. !="
                                + " \"visits\")' --limit 2"));
        assertEquals(
                "=a/b<c>\norders\nvisits\n", piped("table SHOP --sort name -o raw --jq .[].table"));
        assertEquals("3\n", piped("table shop --databases --jq .[].tables"));
        String screen = shown("table");
        assertTrue(
                screen.contains("\n`我的 库`.`订单 2026` ") && screen.contains("small system table"),
                screen);
    }

    @Test
    void tableIsStillAnOutputFormatBeforeAnyCommand() {
        for (String flag : List.of("-o table", "-otable", "--output=table")) {
            assertTrue(piped(flag + " table shop").contains("shop.orders"), flag);
            assertTrue(piped(flag + " help").contains("store"), flag);
        }
    }

    @Test
    void oneTableShowsItsPartsStoresAndRules() {
        String visits = shown("table shop.visits");
        for (String part :
                List.of(
                        "\n index idx_id ",
                        "\n global index idx_code ",
                        "\np1 " + cluster.partitionIds().get(1),
                        "\nz1 ",
                        "pd/default 1 voter yes",
                        "No TiFlash replicas.")) {
            assertTrue(visits.contains(part), part + " in " + visits);
        }
        assertFalse(visits.contains("PRIMARY"), "a clustered key has no range of its own");
        String placed = shown("table '我的 库.订单 2026'");
        assertTrue(
                placed.contains("1 voter, zone in z1") && placed.contains("policy: one_copy"),
                placed);
        assertFalse(placed.contains("pd/default") || placed.contains("~"), placed);
    }

    @Test
    void aRuleThatIsNotMetAndTiflashReplicasAreReported() throws IOException {
        restart(line ->
                line.replace("\"values\":[\"z1\"]", "\"values\":[\"z2\"]")
                        .replace(
                                "\"tiflash_replica\":null",
                                "\"tiflash_replica\":{\"Count\":2,\"Available\":false}"));
        String placed = shown("table '我的 库.订单 2026'");
        assertTrue(
                placed.contains("not in 1 of 1 region")
                        && placed.contains("does not meet TiDB_DDL_"),
                placed);
        assertTrue(
                placed.contains("TiFlash: 2 replicas requested, not available; 0 regions"), placed);
    }

    @Test
    void tablesInOneRegionAreMarkedAndMissingRegionsAreNoted() throws IOException {
        String reported = "\"approximate_size\":7,\"leader\":{\"id\":3}";
        restart(line -> line.contains("/regions/key") ? ONE_REGION.formatted(reported) : line);
        assertTrue(shown("table").contains("shop.orders ~7.0 MiB 1"));
        assertEquals("1\n", piped("table shop.orders --jq .shared_regions"));
        assertEquals("[1,7]\n", piped("table shop --databases --jq '.[] | [.regions, .size_mib]'"));

        restart(line ->
                line.contains("/regions/key") ? ONE_REGION.formatted("\"end_key\":\"61\"") : line);
        String notes = Cli.run(cluster.args("table")).err();
        assertTrue(
                notes.contains("no heartbeat yet of") && notes.contains("no region covers"), notes);
    }

    @Test
    void listIsTheBareCommand() {
        assertEquals(piped("table"), piped("table list"));
    }

    @Test
    void theJsonMatchesItsSchema() {
        Map.of("table", "table", "table DB.TABLE", "table shop.visits")
                .forEach((name, line) -> {
                    List<String> wrong = new ArrayList<>();
                    Object schema =
                            Trees.field(
                                    Trees.field(Json.parse(Cli.run("schema").out()), "$defs"), name);
                    SchemaTest.check(name, schema, Json.parse(piped(line)), wrong);
                    assertEquals(List.of(), wrong);
                });
    }

    @Test
    void keysHaveNamesOnATerminalAndOnlyShownIdsAreAskedFor() {
        String regions = shown("region --table shop.orders");
        assertTrue(
                regions.contains("shop.orders idx_user(8")
                        && regions.contains("shop.orders row 1500000"),
                regions);
        assertFalse(
                cluster.tidb.requests().stream()
                        .anyMatch(request -> request.matches("GET /schema(\\?.*)?")));
        assertTrue(
                shown("key t" + cluster.partitionIds().get(3) + "_r")
                        .endsWith("name: shop.visits(p3) rows\n"));
        assertFalse(shown("key t299").contains("name:"), "a dropped table has only its id");
    }

    @Test
    void aScriptContactsNoTidbUnlessItAsksForNames() {
        String key = "key t" + cluster.id("orders") + "_r7";
        String list = "region keys ''";
        for (String line :
                List.of(
                        key,
                        list,
                        list + " -o table",
                        "region --tidb off --table t" + cluster.id("orders"))) {
            assertFalse(piped(line).contains("shop"), line);
            assertFalse(shown(line + " -o json").contains("shop"), line);
        }
        assertFalse(shown(key + " --tidb off").contains("shop"));
        assertEquals(List.of(), cluster.tidb.requests());
        assertEquals("shop.orders row 7\n", piped(key + " --names -o raw --jq .name"));
        assertTrue(
                piped("region --table shop.orders --names")
                        .contains("\"end_name\": \"shop.orders row 1000000\""));
    }

    @Test
    void regionListsAreSelectedByTable() {
        String all = piped("region --table shop.visits --jq .regions[].id");
        assertEquals(
                piped("table shop.visits --jq .regions").strip(),
                Long.toString(all.lines().count()));
        assertEquals(all, piped("region scan --table shop.visits --jq .regions[].id"));
        assertEquals(
                piped("region --table shop.visits --jq '[.regions[].epoch.version] | max'"),
                piped("region topversion 1 --table shop.visits --jq .regions[].epoch.version"));
        cluster.pd.on("GET /pd/api/v1/regions/check/miss-peer", 200, piped("region keys ''"));
        assertEquals(all, piped("region check miss-peer --table shop.visits --jq .regions[].id"));
    }

    @Test
    void hotRegionsAreSelectedAndNamed() throws IOException {
        String region = piped("region --table shop.orders --jq .regions[-1]");
        String id = Trees.text(Json.parse(region), "id");
        restart(line -> line.contains("regions/write") ? HOT.formatted(id) : line);
        cluster.pd.on("GET /pd/api/v1/region/id/" + id, 200, region);
        List<String> rows = shown("hot write --table shop.orders").lines().toList();
        assertTrue(
                rows.size() == 2 && rows.get(1).endsWith(" shop.orders row 1500000"),
                rows.toString());
        assertTrue(
                shown("table shop.orders")
                        .contains(id + " write 2.0 KiB/s shop.orders row 1500000"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    table shop.order | 3 | did you mean orders?
                    table shp.orders | 3 | did you mean shop?
                    table shop.recent | 3 | is a view
                    region --table shop.visits(p9) | 3 | has no partition p9
                                region --table "shop.orders row 7" | 2 | is a key
                                region key "shop.visits row 7" | 2 | is partitioned
                                region key "shop.orders row 15~" | 2 | 64-bit integer
                                region key "shop.orders row (1,2)" | 2 | too many values
                                region key --format table "meta DB:2" | 2 | not a complete key
                                region key --format table t45_r15~ | 2 | not a complete key
                                region key --format table shop.orders --tidb off | 2 | turned off
                                table shop.orders --store 1 | 2 | only to the list
                                table --sort age | 2 | invalid --sort
                    region --table shop | 2 | expected DB.TABLE
                    region 5 --table shop.orders | 2 | cannot be combined
                    region topread query --table t5 | 2 | cannot sort by queries
                    table shop.orders --tidb off | 2 | turned off
                    table --tidb a,b | 2 | invalid TiDB address
                    """)
    void aMistakeNamesItsCause(String line, int exit, String says) {
        Cli cli = Cli.run(cluster.args(line));
        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(says), cli.err());
    }

    @Test
    void everyPrintedKeyAndRowCanBeTypedBack() {
        for (String table : List.of("shop.orders", "shop.visits")) {
            for (Object region :
                    Trees.list(Json.parse(piped("region --names --table " + table)), "regions")) {
                String name = Trees.text(region, "start_name");
                assertEquals(
                        Trees.text(region, "start_key") + "\n",
                        piped("key --names -o raw --jq .hex \"" + name + "\""),
                        name);
            }
        }
        for (String flags : List.of("--indexes", "--indexes --partitions")) {
            List<String> rows =
                    piped("table shop -o table " + flags)
                            .lines()
                            .filter(row -> row.startsWith("shop."))
                            .toList();
            assertTrue(rows.size() > 5, rows.toString());
            for (String row : rows) {
                String[] cells = row.split(" {2,}", -1);
                assertEquals(
                        cells[2] + "\n",
                        piped("region --jq .count --table '" + cells[0] + "'"),
                        row);
            }
        }
        assertEquals(
                piped("region --table shop.visits"),
                piped("region --table t" + cluster.id("visits")));
        assertEquals(
                piped("region --table t" + cluster.partitionIds().get(1)),
                piped("region --table shop.visits(P1)"));
        assertEquals("1\n", piped("table shop.visits(p1) --jq .regions"));
        assertEquals("612E62\n", piped("key a.b -o raw --jq .hex"));
    }

    @Test
    void theListCountsOnlyTheRegionsOfAStoreOrMisplacedOnes() throws IOException {
        cluster.pd.on(
                "GET /pd/api/v1/regions/store/1", 200, piped("region --table shop.visits(p2)"));
        assertEquals("p2\n", piped("table --store 1 --partitions -o raw --jq .[].partition"));
        assertTrue(shown("table shop --misplaced").startsWith("No table has regions that"));
        restart(line -> line.replace("\"values\":[\"z1\"]", "\"values\":[\"z2\"]"));
        assertEquals("订单 2026\n", piped("table --misplaced -o raw --jq .[].table"));
    }

    @ParameterizedTest
    @CsvSource({"7, 0, false", "96, 0, true", "1, 600000000, true"})
    void systemTablesInASharedRegionAreHiddenOnlyIfSmallAndIdle(
            int mib, long written, boolean listed) throws IOException {
        String flow = "\"approximate_size\":" + mib + ",\"written_bytes\":" + written;
        restart(line -> line.contains("/regions/key") ? ONE_REGION.formatted(flow) : line);
        String screen = shown("table");
        assertEquals(listed, screen.contains("\nmysql."), screen);
        assertTrue(screen.contains("shop.orders"), screen);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"[tikv:9005]Region is unavailable", "[schema:1146]Table does not exist"})
    void withoutDefinitionsTheListedNamesRemain(String error) throws IOException {
        restart(line ->
                line.replaceFirst("^(tidb /(?:db-table/|schema\\?)\\S+) .*", "$1 400 " + error));
        String list = shown("table");
        assertTrue(
                list.contains("\nshop.orders ")
                        && list.contains("\nt" + cluster.partitionIds().get(1) + " "),
                list);
        assertEquals("7\n", piped("table shop.orders --jq .regions"));
        if (error.contains("tikv")) {
            assertTrue(
                    shown("key t" + cluster.id("orders") + "_r7").endsWith("shop.orders row 7\n"));
        }
        assertNotEquals(0, Cli.run(cluster.args("key 'shop.orders row 7'")).exit());
    }

    @ParameterizedTest
    @CsvSource({"60, 60", "60s, 60", "1h30m, 5400"})
    void aRecoveryTakesSecondsOrADuration(String typed, int seconds) {
        cluster.pd.on("POST /pd/api/v1/admin/unsafe/remove-failed-stores", 200, "\"ok\"");
        piped("unsafe remove-failed-stores 4 --yes --timeout " + typed);
        assertTrue(cluster.pd.requests().toString().contains("\"timeout\":" + seconds + "}"));
    }

    @Test
    void namesStayText() throws IOException {
        assertTrue(piped("table shop -o csv").contains("shop,'=a/b<c>,"));
        restart(line -> line.replace("\"O\":\"orders\"", "\"O\":\"a\\u001b[2J\\nb`\""));
        for (String line : List.of("table", "region keys ''", "key t" + cluster.id("orders"))) {
            assertTrue(shown(line).contains("shop.`a\\u001b[2J\\u000ab```"), shown(line));
        }
        assertEquals(
                List.of("shop.=a/b<c>", "shop.visits"),
                piped("__names tables")
                        .lines()
                        .filter(name -> name.startsWith("shop."))
                        .sorted()
                        .toList());
    }

    @Test
    void withoutTidbTheListHasIds() {
        Cli cli = Cli.onTerminal(160, cluster.args("table --tidb " + PdServer.unusedUrl()));
        assertTrue(cli.out().contains("\nt" + cluster.id("orders") + " "), cli.out());
        assertEquals(1, cli.err().lines().count(), cli.err());
        assertEquals(
                piped("table shop.orders --jq .regions"),
                piped("table --tidb off t" + cluster.id("orders") + " --jq .regions"));
    }
}
