package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * A three-member cluster keeps serving despite unreadable records and a crash during a large
 * change.
 */
@Tag("long")
class ContainmentProcessTest {
    private static final String API = "/pd/api/v1/";
    private static final TestHttp HTTP = TestHttp.plain();

    /** The maximum number of partitions of a TiDB table. */
    private static final int PARTITIONS = 8_192;

    /**
     * The keys that the test makes unreadable: one for each kind of record that the leader loads
     * and that an administrator may delete.
     */
    private static final List<String> RECORDS =
            List.of(
                    "affinity_groups/a",
                    "config_ttl",
                    "keyspaces/meta/00000007",
                    "raft/external_timestamp",
                    "raft/min_resolved_ts",
                    "raft/r/00000000000000000077",
                    "raft/s/00000000000000000009",
                    "region_label/a",
                    "replication_mode/dr-auto-sync",
                    "rule_group/a",
                    "rules/61-61",
                    "schedule/store_weight/00000000000000000001/leader",
                    "scheduler_config/balance-leader-scheduler");

    @TempDir static Path directory;

    @AutoClose private static ProcessCluster cluster;
    private static RequestHeader header;

    @BeforeAll
    static void start() {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(List.of("file", "h2", "file"), directory));
        cluster.start();
        long id = cluster.endpoints().awaitMembers(leaderUrl()).getHeader().getClusterId();
        header = RequestHeader.newBuilder().setClusterId(id).build();
        BootstrapRequest request =
                BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(Store.newBuilder().setId(1).setAddress("one").setVersion("8.5.0"))
                        .setRegion(
                                Region.newBuilder()
                                        .setId(2)
                                        .setRegionEpoch(
                                                RegionEpoch.newBuilder()
                                                        .setVersion(1)
                                                        .setConfVer(1))
                                        .addPeers(Peer.newBuilder().setId(3).setStoreId(1)))
                        .build();
        EtcdSession.untilServed(Await.LIMIT, () -> leader().bootstrap(request));
    }

    private static String leaderUrl() {
        return cluster.leaderUrl();
    }

    private static PDGrpc.PDBlockingStub leader() {
        return PDGrpc.newBlockingStub(cluster.endpoints().channel(leaderUrl()));
    }

    private static ByteString key(String path) {
        return ByteString.copyFromUtf8(
                "/pd/" + Long.toUnsignedString(header.getClusterId()) + "/" + path);
    }

    /** Sends an HTTP request and returns the response status and body, separated by a space. */
    private static String send(String url, String method) {
        return HTTP.outcome(method, url, "");
    }

    /** Sends a request, and retries while the leader is unavailable on a busy machine. */
    private static String ok(String method, String path) {
        String[] response = {""};
        Await.until(
                method + " " + path,
                () -> (response[0] = send(leaderUrl() + path, method)).startsWith("200 "));
        return response[0];
    }

    private static void changeLeader() {
        cluster.transferLeader(cluster.awaitLeader().equals("pd1") ? "pd2" : "pd1", Await.LIMIT);
    }

    private static long count(EtcdSession etcd, String prefix) {
        RangeRequest range =
                RangeRequest.newBuilder()
                        .setKey(key(prefix))
                        .setRangeEnd(key(prefix + "~"))
                        .setCountOnly(true)
                        .build();
        long[] count = {0};
        EtcdSession.untilServed(Await.LIMIT, () -> count[0] = etcd.kv().range(range).getCount());
        return count[0];
    }

    @Test
    void unreadableRecordsAreReportedAndCanBeDeletedWhileTheClusterServes() {
        try (EtcdSession etcd = EtcdSession.anonymous(leaderUrl())) {
            for (String path : RECORDS) {
                PutRequest put =
                        PutRequest.newBuilder()
                                .setKey(key(path))
                                .setValue(ByteString.copyFromUtf8("{\"truncated"))
                                .build();
                EtcdSession.untilServed(Await.LIMIT, () -> etcd.kv().put(put));
            }
        }
        changeLeader();

        assertServes();
        String failures = ok("GET", API + "admin/failures");
        RECORDS.forEach(path -> assertTrue(failures.contains('"' + path + '"'), path + failures));
        assertTrue(failures.contains("\"internal_errors\": []"), failures);
        assertTrue(ok("GET", "/metrics").contains("\npd_invalid_records " + RECORDS.size()));
        String doctor = Pdctl.run(cluster, "doctor");
        String urls = "pdctl -u " + String.join(",", cluster.clientUrls());
        assertTrue(doctor.startsWith("9 "), doctor);
        assertTrue(doctor.contains("scheduling is stopped by invalid record rules/61-61"), doctor);
        assertTrue(doctor.contains(urls + " unsafe delete-record rules/61-61"), doctor);

        String deleted = Pdctl.run(cluster, "unsafe", "delete-record", "rules/61-61");
        assertTrue(deleted.startsWith("0 "), deleted);
        String delete = API + "admin/invalid-record?path=";
        String valid = send(leaderUrl() + delete + "raft/s/00000000000000000001", "DELETE");
        assertTrue(valid.startsWith("404 "), valid);
        RECORDS.stream()
                .filter(path -> !path.equals("rules/61-61"))
                .forEach(path -> ok("DELETE", delete + path));
        changeLeader();
        assertTrue(ok("GET", API + "admin/failures").contains("\"invalid_records\": []"));
        assertServes();
    }

    private static void assertServes() {
        try (TsoClient client = new TsoClient(cluster.endpoints(), 1).start()) {
            TsoClient.awaitMore(List.of(client), 10, Await.LIMIT);
        }
        GetRegionRequest region = GetRegionRequest.newBuilder().setHeader(header).build();
        StoreHeartbeatRequest heartbeat =
                StoreHeartbeatRequest.newBuilder()
                        .setHeader(header)
                        .setStats(StoreStats.newBuilder().setStoreId(1))
                        .build();
        EtcdSession.untilServed(
                Await.LIMIT,
                () -> {
                    assertEquals(2, leader().getRegion(region).getRegion().getId());
                    assertFalse(leader().storeHeartbeat(heartbeat).getHeader().hasError());
                });
        for (String path :
                List.of("stores", "config", "config/rules", "schedulers", "min-resolved-ts")) {
            ok("GET", API + path);
        }
        ok("GET", "/pd/api/v2/keyspaces");
    }

    private static String labelRule(int partition) {
        return ("{\"id\":\"p%d\",\"labels\":[{\"key\":\"k\",\"value\":\"v\"}],"
                        + "\"rule_type\":\"key-range\","
                        + "\"data\":[{\"start_key\":\"74%08x\",\"end_key\":\"74%08x\"}]}")
                .formatted(partition, partition, partition + 1);
    }

    @Test
    void aLargeChangeIsAllOrNothingWhenItsLeaderIsKilled() {
        String body =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(ContainmentProcessTest::labelRule)
                        .collect(Collectors.joining(",", "{\"sets\":[", "]}"));
        try (TsoClient client = new TsoClient(cluster.endpoints(), 1).start()) {
            Await.until("a change in progress", () -> killLeaderDuring(body));

            String rules = ok("GET", API + "config/region-label/rules");
            assertEquals(PARTITIONS, rules.split("\"id\": \"p", -1).length - 1);
            try (EtcdSession etcd = EtcdSession.anonymous(leaderUrl())) {
                Await.until("an empty journal", () -> count(etcd, "record_writer/journal/") == 0);
                assertEquals(PARTITIONS, count(etcd, "region_label/p"));
            }
            TsoClient.awaitMore(List.of(client), 10, Await.LIMIT);
            assertEquals(List.of(), TsoHistory.violations(List.of(client.history())));
        } finally {
            cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
            cluster.awaitAll(Await.LIMIT);
        }
    }

    /**
     * Sends the rules and kills the leader when the first of them are stored.
     *
     * @return false if the request failed before that, as it may when a busy leader steps down
     */
    private static boolean killLeaderDuring(String body) {
        String leader = cluster.awaitLeader();
        String url = cluster.clientUrl(leader) + API + "config/region-label/rules";
        CompletableFuture<HttpResponse<String>> patch =
                HTTP.client()
                        .sendAsync(
                                TestHttp.request("PATCH", url, body).build(),
                                HttpResponse.BodyHandlers.ofString());
        try (EtcdSession etcd = EtcdSession.anonymous(cluster.clientUrl(leader))) {
            Await.until(
                    "the first applied batch",
                    () -> patch.isDone() || count(etcd, "region_label/p") > 0);
            if (count(etcd, "region_label/p") == 0) {
                return false;
            }
        }
        cluster.node(leader).kill();
        return true;
    }

    @Test
    void aMemberIsNotReadyWithoutAQuorum() {
        String ready = cluster.clientUrl("pd1") + "/pd/api/v2/ready";
        Await.until("ready", () -> send(ready, "GET").startsWith("200 "));
        cluster.node("pd2").pause();
        cluster.node("pd3").pause();
        try {
            assertEquals("500 ", send(ready, "GET"));
            String failures = send(cluster.clientUrl("pd1") + API + "admin/failures", "GET");
            assertTrue(failures.startsWith("200 "), failures);
        } finally {
            cluster.node("pd2").resume();
            cluster.node("pd3").resume();
        }
        Await.until("ready", () -> send(ready, "GET").startsWith("200 "));
    }
}
