package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.model.StoreStatus;

/** Tests the screen of {@code top}. */
class TopTest {
    private static final String API = "GET /pd/api/v1/";

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        String leader = "{\"name\":\"pd1\",\"client_urls\":[\"" + pd.url() + "\"]}";
        pd.on(
                        API + "members",
                        200,
                        "{\"members\":[{\"name\":\"pd\\u001b[5m2\"},"
                                + leader
                                + "],\"leader\":"
                                + leader
                                + "}")
                .on(API + "health", 200, "[{\"name\":\"pd1\",\"health\":true},{\"name\":\"x\"}]")
                .on("GET /metrics", 200, "x 1\npd_server_tso_timestamps_total 7\n")
                .on("GET /metrics", 200, "x 1\npd_server_tso_timestamps_total 9000000\n");
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private void serveStores() {
        serveStores(new CountDownLatch(0));
    }

    private void serveStores(CountDownLatch gate) {
        StringBuilder stores = new StringBuilder("{\"stores\":[");
        for (int id = 1; id <= 30; id++) {
            stores.append(id == 1 ? "" : ",").append("{\"store\":{\"id\":").append(id);
            stores.append(",\"state_name\":\"").append(id == 29 ? "Down" : "Up");
            stores.append("\"},\"status\":{\"capacity\":\"100GiB\",\"available\":\"25GiB\",");
            stores.append("\"region_count\":0,\"leader_count\":").append(id).append("}}");
        }
        String hot =
                "{\"as_leader\":{\"4\":{\"statistics\":[{\"region_id\":77,\"store_id\":4,"
                        + "\"flow_bytes\":1048576}]}}}";
        pd.on(API + "stores", gate, 200, stores + "]}")
                .on(API + "hotspot/stores", gate, 200, "{\"bytes-write-rate\":{\"1\":2048}}")
                .on(API + "hotspot/regions/write", gate, 200, hot)
                .on(API + "hotspot/regions/read", gate, 200, "{\"as_leader\":null}")
                .on(
                        API + "operators",
                        gate,
                        200,
                        "[\"merge-region {x} (kind:a, region:5(1, 2), z)\"]")
                .on(API + "regions/count", gate, 200, "{\"count\":1234567}")
                .on("GET " + StoreStatus.ALL.path(), 200, "{\"stores\":[]}")
                .on(
                        API + "stores/fault-tolerance",
                        200,
                        """
                        {"regions":1,"unavailable_regions":0,"unreported_regions":0,"holes":0,
                         "levels":[{"name":"store","domains":30,"survives":1,"risks":[],
                         "unlabeled_store_ids":[]}]}\
                        """)
                .on(API + "config/schedule", 200, "{}")
                .on(API + "schedulers", 200, "[]");
    }

    @Test
    void showsMembersStoresLoadAndOperatorsOnOneScreen() {
        serveStores();

        String out = Cli.onTerminal(80, "-u", pd.url(), "top", "--once").out();

        assertTrue(out.startsWith(pd.url() + "  leader pd1  TSO "), out);
        assertFalse(out.contains("TSO unknown") || out.contains("TSO 0/s"), out);
        assertTrue(out.contains("\nfault tolerance: survives any 1 store\n"), out);
        assertTrue(out.contains("  1,234,567 regions  "), out);
        assertTrue(out.contains("\npd1           healthy    leader "), out);
        assertTrue(out.contains("\npd\\u001b[5m2  healthy    follower "), out);
        // Stores in a state other than Up must be listed first, so that they are visible on a small
        // screen.
        assertTrue(out.contains("READ/s\n29    Down "), out);
        assertTrue(out.contains(" 75%  2.0 KiB"), out);
        assertTrue(out.contains("77            4          write    1.0 MiB/s\n"), out);
        assertTrue(out.contains("region 5  merge-region {x}\n"), out);
        assertEquals(23, out.lines().count(), out);
        assertTrue(out.lines().allMatch(line -> line.length() <= 80), out);
    }

    @Test
    void aRefreshReadsTheSettingsOnce() {
        serveStores();

        assertEquals(0, Cli.run("-u", pd.url(), "top").exit());

        assertEquals(1, pd.requests().stream().filter((API + "config/schedule")::equals).count());
    }

    @Test
    void nearlyFullDiskIsHighlighted() {
        serveStores();
        String stores = Cli.run("-u", pd.url(), "store").out();
        pd.on(API + "stores", 200, stores.replace("25GiB", "3GiB"));
        Map<String, String> colours = Map.of("TERM", "xterm");

        String well = Cli.onTerminal(colours, 80, "-u", pd.url(), "top", "--once").out();
        String full = Cli.onTerminal(colours, 80, "-u", pd.url(), "top", "--once").out();

        assertTrue(well.contains(" 75%  2.0 KiB"), well);
        assertTrue(full.contains("\033[1;31m 97%"), full);
    }

    @Test
    void aClusterWithoutStoresHasMembersOnly() {
        pd.on(API + "stores", 500, "\"[PD:cluster:ErrNotBootstrapped]not bootstrapped\"");

        Cli cli = Cli.run("-u", pd.url(), "top");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.out().contains("\npd1 "), cli.out());
        assertFalse(cli.out().contains("STORE"), cli.out());
    }

    @Test
    void requestsRunInParallel() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        serveStores(gate);
        CompletableFuture<Cli> page =
                CompletableFuture.supplyAsync(
                        () -> Cli.onTerminal(80, "-u", pd.url(), "top", "--once"));
        for (String path : List.of("stores", "hotspot/regions/read", "operators", "regions/c")) {
            pd.awaitRequest(API + path);
        }
        gate.countDown();

        assertEquals(0, page.get().exit(), page.get().err());
        assertTrue(page.get().out().contains("  1,234,567 regions  "), page.get().out());
    }
}
