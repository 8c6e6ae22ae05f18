package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/** Removes the leader, under mutual TLS and roles, and keeps it running as a TiDB would. */
@Tag("slow")
class RemovedMemberTest {
    private static final String PUT = "etcdserverpb.KV/Put";

    @TempDir private Path directory;
    private final CompletableFuture<Void> staying = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private TestRoles roles;
    private EmbeddedCluster cluster;
    private String old;
    private String next;

    @BeforeEach
    void start() {
        roles = new TestRoles(directory, true);
        cluster = roles.cluster();
        cluster.extra =
                new Wiring() {
                    @Override
                    public void beforeExit(boolean removed) {
                        if (removed) {
                            staying.complete(null);
                            released.join();
                        }
                    }
                };
        roles.start();
        old = cluster.awaitLeader();
        next = TestRoles.other(old);
    }

    @AfterEach
    void stop() {
        released.complete(null);
        cluster.close();
    }

    private ApiClient admin(String member) {
        return roles.withCertificate(member, "admin");
    }

    private void remove() throws Exception {
        admin(old).await("DELETE /pd/api/v1/members/name/" + old, "");
        staying.get(Await.SECONDS, TimeUnit.SECONDS);
    }

    private static BlockingClientCall<WatchRequest, WatchResponse> watch(Channel channel)
            throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        watch.write(
                WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("w")))
                        .build());
        assertTrue(watch.read(Await.SECONDS, TimeUnit.SECONDS).getCreated());
        return watch;
    }

    @Test
    void itsClientsLoseNothingAndTheRemovalIsAudited() throws Exception {
        try (MemberConnections connections =
                MemberDialer.ofClient(Optional.of(roles.files("store"))).connections("test")) {
            Channel channel = connections.to(Destination.at(cluster.clientUrl(old)));
            BlockingClientCall<WatchRequest, WatchResponse> before = watch(channel);
            CompletableFuture<Response> lock = waitingLock();

            remove();

            StatusException ended =
                    assertThrows(
                            StatusException.class,
                            () -> before.read(Await.SECONDS, TimeUnit.SECONDS));
            assertEquals(Status.Code.UNAVAILABLE, ended.getStatus().getCode());
            assertTrue(lock.join().text().startsWith("UNAVAILABLE"), lock.join().text());
            BlockingClientCall<WatchRequest, WatchResponse> after = watch(channel);
            admin(old).require(PUT, "key: 'w' value: 'seen'");
            assertEquals(1, after.read(Await.SECONDS, TimeUnit.SECONDS).getEventsCount());
        }
        assertForwards();
        assertRefuses();
        String audit = admin(next).require("GET /pd/api/v1/audit?limit=100", "").text();
        assertTrue(audit.contains("removed, pd: " + old), audit);
        String elections = admin(next).require("GET /pd/api/v1/members/elections", "").text();
        assertTrue(elections.contains("handed over: removal requested"), elections);
    }

    /** Returns the outcome of a call that waits at the old member for a lock that stays held. */
    private CompletableFuture<Response> waitingLock() {
        admin(next).require("etcdserverpb.Lease/LeaseGrant", "ID: 7 TTL: 600");
        admin(next).require("etcdserverpb.Lease/LeaseGrant", "ID: 8 TTL: 600");
        admin(next).require("v3lockpb.Lock/Lock", "name: 'lock' lease: 7");
        ApiClient client = roles.withCertificate(old, "store");
        CompletableFuture<Response> lock =
                CompletableFuture.supplyAsync(
                        () -> client.call("v3lockpb.Lock/Lock", "name: 'lock' lease: 8"),
                        task -> new Thread(task).start());
        Await.value(
                "the waiter",
                () -> admin(next).call("etcdserverpb.KV/Range", "key: 'lock/8'").text(),
                text -> text.contains("count: 1"));
        return lock;
    }

    private void assertForwards() {
        ApiClient client = admin(old);
        client.require("etcdserverpb.Lease/LeaseKeepAlive", "ID: 7");
        client.require("etcdserverpb.Maintenance/Snapshot", "");
        client.require("POST /pd/api/v1/config", "{\"leader-schedule-limit\":9}");
        assertTrue(
                client.require("POST /v3/kv/range", "{\"key\":\"dw==\"}")
                        .text()
                        .contains("c2Vlbg=="));
        assertTrue(
                client.require("POST /v3/watch", "{\"create_request\":{\"key\":\"dw==\"}}")
                        .text()
                        .contains("created"));
        for (String list : List.of("pdpb.PD/GetMembers", "etcdserverpb.Cluster/MemberList")) {
            assertFalse(client.require(list, "").text().contains('"' + old + '"'), list);
        }
        Map<String, String> viaFollower = Map.of("pd-forwarded-host", cluster.clientUrl(next));
        assertTrue(client.call("pdpb.PD/GetStore", "store_id: 1", viaFollower).ok());
        admin("proxy").require(PUT, "key: 'p'");
        admin("proxy").require("GET /pd/api/v1/stores", "");
    }

    private void assertRefuses() {
        ApiClient client = admin(old);
        assertTrue(client.call("pdpb.PD/Tso", "count: 1").text().contains("not leader"));
        assertTrue(client.call("pdpb.PD/GetStore", "store_id: 1").text().contains("not leader"));
        assertTrue(client.call("grpc.health.v1.Health/Check", "").text().contains("NOT_SERVING"));
        assertTrue(client.call("GET /health", "").text().startsWith("503"));
        // The member that forwards lends no caller its own role.
        ApiClient reader = roles.withCertificate(old, "reader");
        assertTrue(reader.call(PUT, "key: 'w'").text().startsWith("PERMISSION_DENIED"));
        assertTrue(reader.call("POST /pd/api/v1/config", "{}").text().startsWith("403"));
        assertTrue(cluster.node(old).alive(0), "the watchdog would kill the member");
    }

    @Test
    void itForwardsNoCallThatEtcdWouldIdentifyByItsCertificate() throws Exception {
        for (String user : List.of("root", old)) {
            admin(next).require("etcdserverpb.Auth/UserAdd", "name: '" + user + "' password: 'p'");
            admin(next)
                    .require(
                            "etcdserverpb.Auth/UserGrantRole", "user: '" + user + "' role: 'root'");
        }
        admin(next).require("etcdserverpb.Auth/AuthEnable", "");

        remove();

        assertEquals(
                "UNAVAILABLE there is no connection available",
                admin(old).call(PUT, "key: 'w'").text());
        Map<String, String> root = TestRoles.basic("root", "p");
        assertTrue(admin(old).call(PUT, "key: 'w'", root).ok());
    }
}
