package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;

/**
 * Asks each command that judges health about a real member whose responses are damaged, whose
 * stores die, and which then leads without heartbeats. As with TiKV in the first ten minutes, no
 * region reports a down peer.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HealthVerdictsTest {
    /** The stores of the regions 100, 110 and 120. The first one has the leader. */
    private static final long[][] PLACEMENT = {{1, 2, 3}, {1, 3, 5}, {3, 4, 5}};

    /**
     * Each command, then its exit code and a pattern of its output with store 5 dead, with stores 4
     * and 5 dead, and under a new leader.
     */
    private static final String VERDICTS =
            """
            doctor
              9 2 with a peer on a dead store | 9 no quorum in 1 region | 0 tolerance warning
            top --once
              0 Disconnected | 0 1 region has no quorum | 0 3 regions without a heartbeat
            store ok-to-stop 3 --no-wait
              7 store down | 7 no quorum | 7 not reported
            wait idle --wait 1ms
              5 sends no heartbeats | 5 has no quorum | 5 timed out
            region --check down-peer,pending-peer
              0 no heartbeat from store 5 | 0 no heartbeat from stores 4, 5 | 0 may be incomplete
            region check down-peer
              0 no heartbeat from store 5 | 0 no heartbeat from stores 4, 5 | 0 may be incomplete
            region --check no-quorum
              0 none of 3 | 0 120 .*no quorum | 0 may be incomplete
            region --store 5
              0 5.{0,3}silent | 0 120 .*no quorum | 0 not reported
            region --limit 1
              0 peer on a dead store | 0 no quorum in 1 region | 0 not reported
            region map
              0 peer on a dead store | 0 no quorum in 1 region | 0 no heartbeat yet
            table
              0 peer on a dead store | 0 no quorum in 1 region | 0 no heartbeat yet
            table t100
              0 down peer on store 5 | 0 KEY 120 has no quorum | 0 no heartbeat yet
            """;

    @TempDir static Path directory;
    private static ProcessCluster cluster;
    private static ScriptedStores stores;
    private static RewritingRelay relay;
    private static int live = 5;

    @BeforeAll
    static void start() throws IOException, InterruptedException, StatusException {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        cluster.start();
        stores = new ScriptedStores(cluster, live);
        relay = new RewritingRelay(cluster.clientUrls().get(0));
        // The stores would never finish an operator.
        for (String part : List.of("schedulers/all", "checker/split")) {
            String outcome =
                    TestHttp.plain()
                            .outcome(
                                    "POST",
                                    cluster.clientUrls().get(0) + "/pd/api/v1/" + part,
                                    "{\"delay\":3600}");
            assertTrue(outcome.startsWith("200"), outcome);
        }
        stores.reportRegions(Stream.of(0, 1, 2).map(HealthVerdictsTest::heartbeat).toList(), 3);
        Await.until("an idle cluster", () -> run("wait idle --wait 1ms").startsWith("0 "));
    }

    @AfterAll
    static void stop() {
        if (relay != null) {
            relay.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private static RegionHeartbeatRequest heartbeat(int position) {
        long id = 100 + 10L * position;
        RegionHeartbeatRequest.Builder heartbeat =
                RegionHeartbeatRequest.newBuilder()
                        .setApproximateSize(96L << 20)
                        .setApproximateKeys(1_000_000);
        Region.Builder region = heartbeat.getRegionBuilder().setId(id);
        region.setStartKey(position == 0 ? ByteString.EMPTY : ScriptedStores.rowKey(100, position));
        region.setEndKey(
                position == 2 ? ByteString.EMPTY : ScriptedStores.rowKey(100, position + 1));
        region.getRegionEpochBuilder().setVersion(3).setConfVer(3);
        for (long store : PLACEMENT[position]) {
            region.addPeers(ScriptedStores.peer(id, store));
        }
        return heartbeat.setLeader(region.getPeers(0)).build();
    }

    /** Returns the exit code and both streams of a command, in one line. */
    private static String run(String command) {
        stores.reportStores(live);
        Pdctl.Output output =
                Pdctl.inProcess(
                        Map.of("PD_ADDR", relay.url()),
                        List.of(("--tidb off --timeout 60s -o table " + command).split(" ", -1)));
        return (output.exitCode() + " " + output.out() + output.err()).replaceAll("\\s+", " ");
    }

    /** A route that starts with "-" is read only from a server that does not judge by itself. */
    @Order(1)
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    doctor                       | stores | stores id state_name capacity available
                    doctor                       | stores/fault-tolerance | unavailable_regions
                    doctor                       | stores/fault-tolerance | holes levels risks
                    doctor                       | regions/check/down-peer | count
                    doctor                       | gc/safepoint | gc_safe_point
                    doctor                       | gc/hold | held
                    store ok-to-stop 3 --no-wait | stores/ok-to-stop | problems
                    store ok-to-stop 3 --no-wait | stores/ok-to-stop | unconfirmed_store_ids
                    store ok-to-stop 3 --no-wait | -stores | stores state_name region_count
                    store ok-to-stop 3 --no-wait | -regions/key | regions end_key
                    store ok-to-stop 3 --no-wait | -config/replication-mode | replication-mode
                    wait idle --wait 1ms         | regions/repairs | unreported holes complete
                    wait idle --wait 1ms         | regions/repairs | blocked waiting queued running
                    wait idle --wait 1ms         | -regions/check/miss-peer | count
                    wait ready --wait 1ms        | members | members
                    top --once                   | stores | stores leader_count
                    region --check down-peer     | regions/query | regions matched
                    region --check down-peer     | -regions/check/down-peer | regions
                    """)
    void aMissingOrMistypedFieldFailsTheVerdict(String command, String route, String fields) {
        relay.hide(
                route.startsWith("-")
                        ? List.of("/stores/ok-to-stop", "/regions/query", "/regions/repairs")
                        : List.of());
        try {
            String intact = run(command);
            assertTrue(intact.startsWith("0 "), intact);
            for (String field : fields.split(" ", -1)) {
                String name = "\"" + field + "\":";
                for (String damaged : List.of("\"other\":", name + "{\"a\":1},\"other\":")) {
                    relay.rewrite(
                            route.replaceFirst("^-", ""), body -> body.replace(name, damaged));
                    String output = run(command);
                    assertTrue(
                            output.matches("[19] .*invalid response.*'" + field + "'.*"),
                            damaged + " for " + name + output);
                }
            }
        } finally {
            relay.reset();
        }
    }

    @Test
    @Order(2)
    void aDeadStoreThatNoRegionHasReported() {
        stopLastStore();
        assertVerdicts(0);
    }

    @Test
    @Order(3)
    void aLostQuorum() {
        stopLastStore();
        assertVerdicts(1);
    }

    @Test
    @Order(4)
    void aNewLeaderWithoutRegionHeartbeats() {
        cluster.nodes().get(0).stop();
        cluster.start();
        cluster.awaitLeader();
        live = 5;
        Await.until("the stores", () -> run("store 5").contains(" Up "));
        assertVerdicts(2);
    }

    private static void stopLastStore() {
        String store = "store " + live--;
        Await.until("the silence of " + store, () -> run(store).contains("Disconnected"));
    }

    /** Checks a column of the table, with the server's verdicts and with pdctl's own. */
    private static void assertVerdicts(int column) {
        List<String> lines = VERDICTS.lines().toList();
        List<Executable> checks = new ArrayList<>();
        List<String> judging =
                List.of(
                        "/stores/ok-to-stop",
                        "/stores/fault-tolerance",
                        "/regions/query",
                        "/stats/ranges");
        for (List<String> hidden : List.of(judging, List.<String>of())) {
            relay.hide(hidden);
            for (int i = 0; i < lines.size(); i += 2) {
                String command = lines.get(i);
                String pattern =
                        lines.get(i + 1).split("\\|", -1)[column].strip().replaceFirst(" ", " .*")
                                + ".*";
                String output = run(command);
                checks.add(() ->
                        assertTrue(
                                output.matches(pattern),
                                command + ": expected " + pattern + ", got " + output));
            }
        }
        assertAll(checks);
    }
}
