package org.pdtoolkit.pdapi.http.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.dryrun.DryRun;
import org.pdtoolkit.cluster.dryrun.Effect;
import org.pdtoolkit.cluster.operator.Explanations;
import org.pdtoolkit.cluster.operator.Finding;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.cluster.store.SchedulingPersister;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

/** Tests store maintenance with five stores, and one region on stores 1, 2 and 3. */
class StoreMaintenanceEndpointsTest {
    private final ScriptedScheduling cluster = new ScriptedScheduling(new ClusterReaders(() -> 0));
    private final Cluster state = cluster.scheduling.cluster();
    private final Router router = new Router();
    private final Queue<Runnable> scans = new ArrayDeque<>();

    @BeforeEach
    void open() {
        ScriptedPlacement placement = new ScriptedPlacement();
        placement.bootstrapped = true;
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        for (long id = 1; id <= 5; id++) {
            putStore(id, NodeState.Serving);
        }
        pass(100, 1, 2, 3, 4, 5);
        report(1, 3, 1, 2);
        cluster.scheduling.patrol().prepared();
        new StoreMaintenanceEndpoints(placement, new MaintenanceRequests(cluster, scans::add))
                .addTo(router);
    }

    private void putStore(long id, NodeState nodeState) {
        Store.Builder store = Store.newBuilder().setId(id).setAddress("s" + id);
        store.setNodeState(nodeState).setStartTimestamp(7);
        cluster.with(KeyPath.storePath(id), Bytes.wrap(store.build().toByteArray()));
    }

    /** Lets time pass, after which the given stores send a heartbeat and records expire. */
    private void pass(long seconds, long... stores) {
        state.now(state.now() + 1_000 * seconds);
        for (long id : stores) {
            cluster.scheduling.storeHeartbeat(id, StoreStats.NONE);
        }
        new SchedulingPersister(cluster, new StoreDirectory(cluster)).persistChanges().join();
    }

    /** Reports the region with voters on the stores; the first one leads. */
    private void report(long confVer, long... stores) {
        List<Peer> peers = new ArrayList<>();
        for (long id : stores) {
            peers.add(Peer.voter(10 + id, id));
        }
        Region.Builder region = Region.builder(9).span(KeySpan.ALL).peers(peers);
        cluster.submitHeartbeat(
                region.leader(peers.get(0))
                        .epoch(new Epoch(confVer, confVer))
                        .reported(true)
                        .build());
    }

    private CompletableFuture<HttpReply> send(String method, String query, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        "/pd/api/v1/stores/maintenance" + query,
                        List.of(),
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        InetSocketAddress.createUnresolved("client", 1),
                        new CompletableFuture<>());
        return router.route(call, call.rawPath()).toCompletableFuture();
    }

    private String response(CompletableFuture<HttpReply> sent) {
        while (!scans.isEmpty()) {
            scans.remove().run();
        }
        HttpReply reply = sent.getNow(null);
        String text = new String(reply.body(), StandardCharsets.UTF_8).strip();
        return reply.status() + " " + text.replaceAll("\\n *", "").replace('"', '\'');
    }

    private CompletableFuture<HttpReply> sendBegin(String ids, String duration) {
        return send("POST", "", "{'store_ids':[" + ids + "],'duration':'" + duration + "'}");
    }

    private String begin(String ids, String duration) {
        return response(sendBegin(ids, duration));
    }

    private static void assertHas(String response, String... parts) {
        for (String part : parts) {
            assertTrue(response.contains(part), part + " is missing in " + response);
        }
    }

    private void assertInMaintenance(Long... ids) {
        assertEquals(Set.of(ids), state.stores().inMaintenance());
        assertEquals(ids.length, cluster.records().under(KeyPath.STORE_MAINTENANCE).size());
    }

    @Test
    void onlyAStopThatNeedsAsyncAndAllowsItHoldsThatState() {
        for (long id = 1; id <= 3; id++) {
            state.stores()
                    .get(id)
                    .info(StoreInfo.of(id, "s" + id, Map.of("site", id < 3 ? "east" : "west")));
        }
        state.replication(
                new SiteReplication(
                        true,
                        new DrZones("site", "east", "west", 0, 0),
                        new DrStatus(DrState.SYNC, 1, 0, List.of()),
                        Set.of()));
        String body = "{'store_ids':[%s],'duration':'30m','%s':true}";

        assertHas(begin("3", "30m"), "409 ", "dr_last_voter");
        assertHas(
                response(send("POST", "", body.formatted(4, "allow_async"))),
                "'holds_async': false");
        assertHas(response(send("POST", "", body.formatted(3, "force"))), "'holds_async': false");
        assertHas(
                response(send("POST", "", body.formatted(3, "allow_async"))),
                "'holds_async': true",
                "commits are lost");
        assertHas(response(send("POST", "", body.formatted(1, "allow_async"))), "409 ");
    }

    @Test
    void onlyTheOwnerRenewsAnExclusiveMaintenance() {
        String begin = "{'store_ids':[%s],'duration':'30m','who':'%s'}";
        for (String owner : List.of("ana (exclusive)", "ana (restart)")) {
            assertHas(response(send("POST", "", begin.formatted("4", owner))), "200 ");
            assertHas(
                    response(send("POST", "", begin.formatted("4,5", "bob"))),
                    "409 ",
                    "begun by ana");
            assertHas(response(send("POST", "", begin.formatted("4", owner))), "'renewed': [4]");
            assertEquals("200 {'ended': [4]}", response(send("DELETE", "?store_id=4", "")));
        }
    }

    @Test
    void anotherUserRenewsAMaintenanceWhichKeepsItsOwner() {
        String begin = "{'store_ids':[4],'duration':'%s','who':'%s'}";
        assertHas(response(send("POST", "", begin.formatted("30m", "ana"))), "200 ");
        assertHas(
                response(send("POST", "", begin.formatted("1h", "bob"))),
                "'left_seconds': 3600,'who': 'ana'",
                "was begun by ana");
        assertHas(response(send("POST", "", begin.formatted("1h", "bob (restart)"))), "409 ");
        assertEquals("200 {'ended': []}", response(send("DELETE", "?store_id=4&who=bob", "")));
        assertInMaintenance(4L);
        assertEquals(
                "200 {'ended': [4]}", response(send("DELETE", "?store_id=4&who=bob&who=ana", "")));
    }

    @Test
    void maintenanceBeginsIsRenewedAndEnds() {
        assertHas(begin("1,4,1", "30m"), "200 ", "'renewed': []");
        pass(10, 1, 2, 3, 4, 5);
        assertHas(begin("1", "1h"), "'renewed': [1]");
        assertHas(begin("1", "1s"), "'expires': 3710");
        assertEquals("200 {'ended': [4]}", response(send("DELETE", "?store_id=4&store_id=5", "")));
        assertEquals(
                "200 {'stores': [{'store_id': 1,'address': 's1','since': 100,'expires': 3710,"
                        + "'left_seconds': 3600,'who': 'client','start_timestamp_at_begin': 7,"
                        + "'start_timestamp': 7,'last_heartbeat': 110,'leader_count': 0,"
                        + "'leaders_moved': true,'connected': true,'restarted': false,"
                        + "'busy': false,'region_count': 1,'lagging_regions': 0,"
                        + "'unconfirmed_regions': 0,'caught_up': true,"
                        + "'holds_async': false}]}",
                response(send("GET", "", "")));
    }

    @Test
    void ofTwoSimultaneousBeginsThatCostAQuorumExactlyOneSucceeds() {
        CompletableFuture<HttpReply> first = sendBegin("1", "30m");
        CompletableFuture<HttpReply> second = sendBegin("2,4", "30m");
        assertHas(response(first), "200 ");
        assertHas(response(second), "409 ", "stores 2, 4 must not stop", "'cause': 'maintenance'");
        assertInMaintenance(1L);
    }

    @Test
    void aPeerThatMovesDuringTheCheckUndoesTheBegin() {
        begin("1", "30m");
        CompletableFuture<HttpReply> sent = sendBegin("1,4", "30m");
        report(2, 3, 1, 4);
        assertHas(response(sent), "409 ", "'cause': 'majority'");
        assertInMaintenance(1L);
    }

    @Test
    void aNewLeaderRefusesUntilTheRegionsHaveReported() {
        state.regions().startLeadership();
        assertHas(begin("4", "30m"), "409 ", "'cause': 'not_reported'");
        report(1, 3, 1, 2);
        assertHas(begin("4", "30m"), "200 ");
    }

    @Test
    void afterAnotherFailureOnlyAStoreThatHasStoppedIsRenewed() {
        begin("1", "30m");
        pass(30, 1, 3, 4, 5);
        assertHas(begin("1", "1h"), "409 ", "'cause': 'store_down'");
        assertInMaintenance(1L);
        pass(30, 3, 4, 5);
        assertHas(begin("1", "1h"), "200 ", "'connected': false", "'left_seconds': 3600");
    }

    @Test
    void aForcedBeginWarns() {
        String body = "{'store_ids':[1,2],'duration':'1m','%s':true}";
        assertHas(response(send("POST", "", body.formatted("allow_tiflash_outage"))), "409 ");
        assertHas(response(send("POST", "", body.formatted("force"))), "200 ", "lose the quorum");
    }

    @Test
    void aBeginWarnsIfLeadersCannotMove() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"schedule\":{\"leader-schedule-limit\":0}}"));
        assertHas(begin("3", "1m"), "leaders cannot move: leader-schedule-limit is 0");
    }

    @Test
    void aRecordEndsWithItsTimeOrItsStore() {
        begin("1", "1m");
        begin("4", "1h");
        putStore(4, NodeState.Removing);
        pass(59);
        assertInMaintenance(1L, 4L);
        pass(1);
        assertInMaintenance(4L);
        putStore(4, NodeState.Removed);
        pass(1);
        assertInMaintenance();
        assertHas(begin("4", "1m"), "410 ");
    }

    @Test
    void anInvalidRecordIsReportedAndCanBeEnded() {
        cluster.with(KeyPath.storeMaintenancePath(1), Bytes.utf8("{\"who\":1"));
        assertFalse(state.failures().invalidRecords().isEmpty());
        assertEquals("200 {'stores': []}", response(send("GET", "", "")));
        assertEquals("200 {'ended': [1]}", response(send("DELETE", "?store_id=1", "")));
        assertTrue(state.failures().invalidRecords().isEmpty());
    }

    @Test
    void aDryRunChecksAndRecordsNothing() {
        DryRun run = new DryRun(cluster, null, null);
        MaintenanceRequests.Begin begin =
                new MaintenanceRequests.Begin(List.of(1L), 60_000, "alice", List.of());
        new MaintenanceRequests(run, Runnable::run).begin(begin).join();
        assertEquals(
                List.of(new Effect("maintenance of store 1", null, "until 1970-01-01T00:02:40Z")),
                run.preview().changes());
        assertInMaintenance();
    }

    @Test
    void explanationsNameTheMaintenance() {
        response(send("POST", "", "{'store_ids':[1],'duration':'30m','who':'alice'}"));
        pass(60, 2, 3, 4, 5);
        Explanations explanations = new Explanations(cluster);
        String cause = "store 1 is in maintenance for another 29m, begun by alice; ";
        assertHas(
                reasons(explanations.ofStore(1).join()),
                cause + "it gets no leaders",
                "waiting for a heartbeat",
                "cannot receive peers: the store is in maintenance");
        String region = reasons(explanations.ofRegion(9).join());
        assertHas(region, cause + "its peer is not replaced");
        assertFalse(region.contains("is replaced after"), region);
    }

    private static String reasons(List<Finding> findings) {
        return findings.stream().map(Finding::reason).toList().toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
{'duration':'1m'}                                    | 400 | invalid store_ids
{'store_ids':[],'duration':'1m'}                     | 400 | invalid store_ids
{'store_ids':[1,-1],'duration':'1m'}                 | 400 | invalid store_ids
{'store_ids':['1'],'duration':'1m'}                  | 400 | invalid store_ids
{'store_ids':[1]}                                    | 400 | invalid duration
{'store_ids':[1],'duration':'30'}                    | 400 | invalid duration
{'store_ids':[1],'duration':'-1m'}                   | 400 | invalid duration
{'store_ids':[1],'duration':'169h'}                  | 400 | invalid duration
{'store_ids':[1],'duration':'1m','force':'yes'}      | 400 | invalid force
{'store_ids':[1],'duration':'1m','who':'a\\nb'}      | 400 | invalid who
{'store_ids':[1],'duration':'1m','dry_run':true}     | 400 | invalid body
{'store_ids':[1,8],'duration':'1m','force':true}     | 404 | store 8 not found
{'store_ids':[18446744073709551615],'duration':'1m'} | 404 | 18446744073709551615
""")
    void anInvalidBeginChangesNothing(String body, int status, String text) {
        assertHas(response(send("POST", "", body)), status + " ", text);
        assertInMaintenance();
    }

    @ParameterizedTest
    @CsvSource({"'', 400", "?store_id=x, 400", "?store_id=1&store_id=8, 404"})
    void anInvalidEndChangesNothing(String query, int status) {
        begin("1", "1m");
        assertHas(response(send("DELETE", query, "")), status + " ");
        assertInMaintenance(1L);
    }
}
