package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * The one cluster of real processes in the default test run: three members from the launcher, on
 * both backends, simulated stores, pdctl, and a kill -9 of the leader under load.
 */
class SmokeTest {
    private static final int REGIONS = 6;
    private static final String LAUNCHER = "../../scripts/pd-node";

    @TempDir Path directory;

    @Test
    void aClusterWithStoresLosesNothingWhenItsLeaderIsKilled() {
        try (ProcessCluster cluster =
                new ProcessCluster(ClusterSpec.of(3, directory).program(LAUNCHER))) {
            NodeProcess stores =
                    cluster.addStores(
                            "--stores=3",
                            "--regions=" + REGIONS,
                            "--write-mib=0",
                            "--heartbeat=1",
                            "--region-heartbeat=1");
            cluster.node("pd2").with(Map.of("PD_NODE_STORAGE", "h2"));
            cluster.start();
            cluster.awaitLeader();
            stores.start();
            Await.until("the stores", () -> stores.output().contains("have joined"));
            pdctl(cluster, "config", "set", "leader-schedule-limit", "7");

            NodeProcess killed = killLeaderUnderLoad(cluster);

            assertNotEquals(
                    killed.name(), pdctl(cluster, "member", "leader", "show", "--jq", ".name"));
            assertEquals(
                    "7",
                    pdctl(
                            cluster,
                            "config",
                            "show",
                            "--jq",
                            ".schedule.\"leader-schedule-limit\""));
            assertEquals("3", pdctl(cluster, "store", "--jq", ".count"));
            String withLeader = "[.regions[] | select(.leader.id > 0)] | length >= " + REGIONS;
            Await.until(
                    "heartbeats of all regions at the new leader",
                    () -> pdctl(cluster, "region", "--jq", withLeader).equals("true"));

            killed.start();
            pdctl(cluster, "wait", "ready", "--members", "3", "--caught-up");
            cluster.nodes().forEach(node -> assertEquals(0, node.stop(), node::output));
        }
    }

    /** Checks that no acknowledged write is lost and no timestamp goes back. Returns the victim. */
    private static NodeProcess killLeaderUnderLoad(ProcessCluster cluster) {
        KvWriter writer = new KvWriter(cluster.endpoints());
        TsoClient client = new TsoClient(cluster.endpoints(), 1);
        NodeProcess leader;
        try (writer;
                client) {
            writer.start();
            client.start();
            awaitProgress(writer, client);
            leader = cluster.node(cluster.awaitLeader());
            leader.kill();
            awaitProgress(writer, client);
        }
        assertEquals(List.of(), writer.lost());
        assertEquals(List.of(), TsoHistory.violations(List.of(client.history())));
        return leader;
    }

    private static void awaitProgress(KvWriter writer, TsoClient client) {
        int before = writer.acknowledged();
        TsoClient.awaitMore(List.of(client), 50, Await.LIMIT);
        Await.until("writes", () -> writer.acknowledged() > before + 20);
    }

    /** Runs pdctl, which must succeed, and returns the last line of its output without quotes. */
    private static String pdctl(ProcessCluster cluster, String... words) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(
                "response to " + String.join(" ", words),
                Await.LIMIT,
                () -> {
                    last.set(Pdctl.run(cluster, words));
                    return last.get().startsWith("0 ") || !TransientErrors.matches(last.get());
                });
        String result = last.get();
        assertTrue(result.startsWith("0 "), () -> String.join(" ", words) + ": " + result);
        return result.substring(Math.max(2, result.lastIndexOf('\n') + 1)).replace("\"", "");
    }
}
