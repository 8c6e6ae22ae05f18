package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * pdctl's table names on a real member, with the stores and the TiDB of {@code --workload tidb}.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TablesProcessTest {
    private static final String TOTALS =
            " -o raw --jq '.[] | \"\\(.database).\\(.table) \\(.regions) \\(.size_mib)\"'";

    @TempDir static Path directory;
    @AutoClose private static ProcessCluster cluster;
    private static NodeProcess stores;

    @BeforeAll
    static void start() throws IOException {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).hosted());
        cluster.start();
        cluster.awaitLeader();
        stores =
                cluster.addStores(
                        "--workload=tidb",
                        "--regions=40",
                        "--write-mib=0",
                        "--heartbeat=1",
                        "--region-heartbeat=3",
                        "--dir=" + directory);
        stores.start();
        Await.until("the stores", () -> stores.output().contains("have joined"));
        Await.until(
                "all regions",
                () -> run("table --databases").exitCode() == 0 && run("table").err().isEmpty());
        ok("config set hot-regions-write-interval 1s");
    }

    private static Pdctl.Output run(String line) {
        return Pdctl.inProcess(Map.of("PD_ADDR", cluster.clientUrls().get(0)), line);
    }

    private static String ok(String line) {
        Pdctl.Output output = run(line);
        assertEquals(0, output.exitCode(), line + ": " + output.err());
        return output.out();
    }

    @Test
    void theServersSumsEqualThoseOfABundleWhichKeepsTheNames() throws IOException {
        Path bundle = directory.resolve("plain.zip");
        String totals;
        // The last region shrinks when PD splits it at the boundaries of the default keyspace.
        do {
            totals = ok("table --sort name" + TOTALS);
            Files.deleteIfExists(bundle);
            ok("debug bundle --no-redact " + bundle);
        } while (!totals.equals(ok("table --sort name" + TOTALS)));
        assertTrue(
                totals.startsWith(
                        "analytics.page_views 16 1024\nshop.customers 8 512\nshop.orders 8"
                                + " 512\nshop.products 8 "),
                totals);
        assertEquals(totals, ok("--bundle " + bundle + " table --sort name" + TOTALS));
        assertEquals(
                "p1 8\n",
                ok(
                        "--bundle "
                                + bundle
                                + " table analytics.page_views -o raw --jq '.partitions[1] |"
                                + " \"\\(.name) \\(.regions)\"'"));
        assertTrue(
                ok("--bundle " + bundle + " region -o table --names")
                        .contains("shop.orders idx_user(500000)"));

        Path redacted = directory.resolve("redacted.zip");
        ok("debug bundle " + redacted);
        for (String text : UnpackedBundle.of(redacted).files().values()) {
            assertFalse(text.contains("page_views"), text);
        }
        assertTrue(run("--bundle " + redacted + " table").err().contains("redacted"));
        assertTrue(run("--bundle " + redacted + " region --table t101").err().contains("redacted"));
    }

    @Test
    void theHeatMapNamesAndSelectsTables() throws IOException {
        Path svg = directory.resolve("map.svg");
        String map =
                Await.value(
                        "a sample",
                        () -> ok("hot map --names --rows 40 -o table"),
                        text -> text.contains("shop.orders row 2500000"));
        assertTrue(map.contains("analytics.page_views(p"), map);
        String only =
                ok(
                        "hot map --table analytics.page_views --names -o raw --jq .rows[].label"
                                + " --svg "
                                + svg);
        assertTrue(
                !only.isEmpty()
                        && only.lines()
                                .allMatch(label -> label.startsWith("analytics.page_views(p")),
                only);
        assertTrue(Files.readString(svg).contains(">analytics.page_views(p0)<"));
        assertFalse(ok("hot map -o json").contains("shop"), "a script gets ids");
    }

    @Test
    void eventsAreSelectedByTable() {
        String region = ok("region --table shop.customers --jq .regions[3].id").strip();
        String other = ok("region " + region + " --jq '(.peers - [.leader])[0].store_id'").strip();
        Await.until(
                "the operator",
                () ->
                        run("operator add transfer-leader " + region + " " + other).exitCode() == 0
                                || ok("events --region " + region).contains("transfer"));
        String line = "region " + region + "\\b.*\\(shop.customers\\)";
        Await.until(
                "the event",
                () ->
                        Pattern.compile(line)
                                .matcher(ok("events --table shop.customers --names"))
                                .find());
        assertTrue(ok("region history --table shop.customers").contains("region " + region));
        assertFalse(ok("events --table shop.products").contains("region " + region + " "));
    }

    @Test
    @Order(Integer.MAX_VALUE) // It stops stores.
    void aRefusedStopAndARecoveryNameTheirTables() throws IOException {
        String affected =
                "TiDB's metadata, which every table needs, analytics.page_views (16 regions),"
                        + " shop.orders (8 regions)";
        Pdctl.Output refused = run("store ok-to-stop 1 2 --no-wait --names");
        assertEquals(7, refused.exitCode());
        assertTrue(refused.err().contains("affected tables: " + affected), refused.err());
        assertFalse(run("store ok-to-stop 1 2 --no-wait").err().contains("shop"));

        List<Path> stopped =
                List.of(directory.resolve("store-1.stopped"), directory.resolve("store-2.stopped"));
        for (Path file : stopped) {
            Files.createFile(file);
        }
        String preview =
                Await.value(
                        "silent stores",
                        Duration.ofSeconds(1),
                        () -> run("unsafe remove-failed-stores 1,2 --dry-run --names").out(),
                        text -> !text.isEmpty());
        assertTrue(preview.contains("tables that may lose recent writes: " + affected), preview);
        assertTrue(
                ok("table shop.orders --jq .unhealthy[0].problem")
                        .contains("down peer on store 1"));
    }
}
