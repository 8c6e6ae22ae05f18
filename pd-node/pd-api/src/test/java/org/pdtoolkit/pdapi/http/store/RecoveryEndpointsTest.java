package org.pdtoolkit.pdapi.http.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.eraftpb.HardState;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.PeerReport;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.pdpb.StoreStats;
import org.pdtoolkit.wire.raft_serverpb.RaftLocalState;
import org.pdtoolkit.wire.raft_serverpb.RegionLocalState;

/** Tests unsafe recovery with store 1 connected and stores 2 and 3 disconnected. */
class RecoveryEndpointsTest {
    private static final String PATH = "/admin/unsafe/remove-failed-stores";
    private static final String ACCEPTED = "200 \"Request has been accepted.\"";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreHeartbeats heartbeats = new StoreHeartbeats(cluster, stores, () -> 1);
    private final Router router = new Router();

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        for (long id = 1; id <= 3; id++) {
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("127.0.0.1:" + id)
                            .setVersion("8.5.0")
                            .setNodeState(NodeState.Serving)
                            .build();
            cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
        }
        cluster.scheduling.cluster().now(60_000);
        heartbeat(null);
        RecoveryRequests requests = new RecoveryRequests(cluster, stores, () -> 500);
        new RecoveryEndpoints(placement, requests, () -> 0, () -> 60_000).addTo(router);
    }

    /** Sends a heartbeat from store 1. */
    private StoreHeartbeatResponse.Builder heartbeat(StoreReport report) {
        StoreHeartbeatRequest.Builder request =
                StoreHeartbeatRequest.newBuilder().setStats(StoreStats.newBuilder().setStoreId(1));
        if (report != null) {
            request.setStoreReport(report);
        }
        return heartbeats.handle(request.build()).join();
    }

    private String answer(String method, String path, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        "/pd/api/v1" + PATH + path,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        String text = new String(reply.body(), StandardCharsets.UTF_8).strip();
        return reply.status() + " " + text.replaceAll("\\n *", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            textBlock =
"""
{"stores":[1]}   | 500 | @invalid input store 1 is up and connected
{"stores":[9]}   | 500 | @invalid input store 9 doesn't exist
{"stores":[]}    | 500 | @invalid input no store specified
{"stores":"3"}   | 400 | Store ids are invalid
{"stores":[1.5]} | 400 | Store ids are invalid
{"stores":[3],"timeout":0}                 | 400 | timeout is invalid
{"stores":[3],"timeout":"5"}               | 400 | timeout is invalid
{"stores":[3],"plan-execution-timeout":-1} | 400 | plan-execution-timeout is invalid
{"stores":[3],"disable-paranoid-check":1}  | 400 | disable-paranoid-check is invalid
""")
    void whatCannotBeRecoveredIsRefused(String body, int status, String text) {
        String named = "[PD:unsaferecovery:ErrUnsafeRecoveryInvalidInput]";
        assertEquals(status + " \"" + text.replace("@", named) + '"', answer("POST", "", body));
        assertEquals("200 [{\"info\": \"No on-going recovery.\"}]", answer("GET", "/show", ""));
        assertFalse(stores.removed(3));
    }

    @Test
    void anUnregisteredStoreBlocksTheRecoveryUntilItIsDeclaredFailed() {
        stores.onUnregisteredHeartbeat(9);
        String refusal = answer("POST", "", "{\"stores\":[2,3]}");
        assertTrue(refusal.contains("PD has no record of stores 9,"), refusal);
        assertFalse(stores.removed(3));

        cluster.scheduling.cluster().now(90_000);
        heartbeat(null);
        assertEquals(ACCEPTED, answer("POST", "", "{\"stores\":[2,3,9]}"));
        assertTrue(stores.removed(9));
    }

    @Test
    void storesGetPlansOnTheirHeartbeats() {
        assertEquals(ACCEPTED, answer("POST", "", "{\"stores\":[2,3]}"));
        assertTrue(stores.removed(2) && stores.removed(3));
        assertEquals(
                "500 \"[PD:unsaferecovery:ErrUnsafeRecoveryIsRunning]unsafe recovery is running\"",
                answer("POST", "", "{\"stores\":[2,3]}"));
        RecoveryPlan asked = heartbeat(null).getRecoveryPlan();
        assertTrue(asked.getStep() > 500);
        assertFalse(asked.hasForceLeader());
        assertFalse(heartbeat(null).hasRecoveryPlan(), "it is at work");
        RecoveryPlan next = heartbeat(report(asked.getStep())).getRecoveryPlan();
        assertEquals(List.of(2L, 3L), next.getForceLeader().getFailedStoresList());
        assertEquals(List.of(7L), next.getForceLeader().getEnterForceLeadersList());
        assertEquals(
                "200 [{\"info\": \"Unsafe recovery enters collect report stage\","
                        + "\"time\": \"1970-01-01 00:00:00.000\","
                        + "\"details\": [\"Failed stores 2, 3\"]},"
                        + "{\"info\": \"Unsafe recovery enters force leader stage\","
                        + "\"time\": \"1970-01-01 00:00:00.000\","
                        + "\"actions\": {\"store 1\": [\"force leader on regions: 7\"]}},"
                        + "{\"info\": \"Collecting reports from alive stores(0/1)\","
                        + "\"time\": \"1970-01-01 00:00:00.000\","
                        + "\"details\": [\"Stores that have not dispatched plan: \","
                        + "\"Stores that have reported to PD: \","
                        + "\"Stores that have not reported to PD: 1\"]}]",
                answer("GET", "/show", ""));
        assertEquals(ACCEPTED, answer("POST", "/abort", "null"));
        assertEquals(ACCEPTED, answer("POST", "/abort", "null"));
        RecoveryPlan last = heartbeat(null).getRecoveryPlan();
        assertFalse(last.hasForceLeader());
        heartbeat(report(last.getStep()));
        assertEquals(
                "400 \"[PD:unsaferecovery:ErrUnsafeRecoveryInvalidInput]"
                        + "invalid input no ongoing unsafe recovery\"",
                answer("POST", "/abort", "null"));
    }

    /** Returns a store's unsafe recovery report with one region, which has a peer on each store. */
    private static StoreReport report(long step) {
        Region.Builder region =
                Region.newBuilder()
                        .setId(7)
                        .setRegionEpoch(RegionEpoch.newBuilder().setVersion(1).setConfVer(3));
        for (long store = 1; store <= 3; store++) {
            region.addPeers(Peer.newBuilder().setId(10 + store).setStoreId(store));
        }
        return StoreReport.newBuilder()
                .setStep(step)
                .addPeerReports(
                        PeerReport.newBuilder()
                                .setRegionState(RegionLocalState.newBuilder().setRegion(region))
                                .setRaftState(
                                        RaftLocalState.newBuilder()
                                                .setLastIndex(9)
                                                .setHardState(HardState.newBuilder().setTerm(6))))
                .build();
    }
}
