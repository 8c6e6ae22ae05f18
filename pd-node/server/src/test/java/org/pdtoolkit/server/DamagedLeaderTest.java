package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.Repairs.assertRejoins;
import static org.pdtoolkit.server.Repairs.members;
import static org.pdtoolkit.server.Repairs.repair;
import static org.pdtoolkit.server.Repairs.startCluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.StatusRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/** Tests that a leader which reads a damaged block leaves the cluster to the others. */
@Tag("slow")
class DamagedLeaderTest {
    private static final String[] SETTINGS = {
        "--storage=h2",
        "--storage-options=cache-bytes=1048576,journal-bytes=65536",
        "--snapshot-count=10"
    };
    private static final int KEYS = 40;

    /** So many values exceed the cache and the journal, so that a read of all reaches the disk. */
    private static final int DAMAGED_KEYS = 20;

    @TempDir private Path folder;

    @Test
    void theOthersServeAndTheRepairBringsItBack() throws Exception {
        try (EmbeddedCluster cluster = startCluster(folder, SETTINGS)) {
            for (int i = 0; i < KEYS; i++) {
                PutRequest put =
                        PutRequest.newBuilder()
                                .setKey(key(i))
                                .setValue(
                                        ByteString.copyFromUtf8(
                                                "<value " + i + ">" + "x".repeat(100_000)))
                                .build();
                cluster.rpc("pd1", to -> KVGrpc.newBlockingStub(to).put(put));
            }
            long leaderId = leaderOf(cluster, "pd1");
            String leader =
                    members(cluster).stream()
                            .filter(m -> m.getID() == leaderId)
                            .findFirst()
                            .orElseThrow()
                            .getName();
            String other = leader.equals("pd1") ? "pd2" : "pd1";
            Path state = cluster.dataDir(leader).resolve("state.h2");
            RangeRequest all =
                    RangeRequest.newBuilder()
                            .setKey(key(0))
                            .setRangeEnd(key(DAMAGED_KEYS))
                            .setSerializable(true)
                            .build();
            damageAndAwaitEviction(cluster.clientUrl(leader), state, all);

            for (String path : new String[] {"/health", "/readyz?verbose"}) {
                HttpResponse<String> health =
                        TestHttp.plain().get(cluster.clientUrl(leader) + path);
                assertEquals(503, health.statusCode(), health.body());
                assertTrue(
                        health.body().contains(state + ": damaged")
                                && health.body().contains("storage repair"),
                        health.body());
            }
            assertEquals(
                    200, TestHttp.plain().get(cluster.clientUrl(leader) + "/livez").statusCode());
            Await.value(
                    "another leader",
                    () -> leaderOf(cluster, other),
                    id -> id != 0 && id != leaderId);
            assertEquals(
                    DAMAGED_KEYS,
                    cluster.rpc(other, to -> KVGrpc.newBlockingStub(to).range(all)).getCount());

            // Without a quorum of the others, the member may have the only copy.
            cluster.stop(other);
            awaitGrpc(cluster.clientUrl(leader), true);
            assertEquals(0, leaderOf(cluster, leader));
            cluster.start(other);
            awaitGrpc(cluster.clientUrl(leader), false);

            cluster.stop(leader);
            Tool.Result repair = repair(cluster, leader);
            assertEquals(0, repair.code(), repair.err());
            assertRejoins(cluster, leader, leaderId, false, key(3).toStringUtf8());
        }
    }

    /** Damages values, reads them, and checks that old and new watches end. */
    private static void damageAndAwaitEviction(String url, Path state, RangeRequest damaged)
            throws Exception {
        try (MemberConnections channels =
                MemberDialer.ofClient(Optional.empty()).connections("test")) {
            Channel channel = channels.to(Destination.at(url));
            BlockingClientCall<WatchRequest, WatchResponse> watch =
                    WatchGrpc.newBlockingV2Stub(channel).watch();
            watch.write(
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(0)))
                            .build());
            assertTrue(watch.read().getCreated());
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
            // Waits until this member has applied every put. Until then, it may hold a batch of
            // blocks in memory, and write them over the damage.
            RangeResponse intact = kv.range(damaged.toBuilder().setSerializable(false).build());
            assertEquals(DAMAGED_KEYS, intact.getCount());
            shrinkCache(kv);
            for (int i = 0; i < DAMAGED_KEYS; i++) {
                flipAll(state, "<value " + i + ">");
            }
            assertThrows(StatusRuntimeException.class, () -> kv.range(damaged));
            assertEquals(
                    Status.Code.UNAVAILABLE,
                    assertThrows(
                                    StatusException.class,
                                    () -> watch.read(Await.SECONDS, TimeUnit.SECONDS))
                            .getStatus()
                            .getCode());
        }
        awaitGrpc(url, false);
        String gateway =
                TestHttp.plain()
                        .outcome(
                                "POST",
                                url + "/v3/watch",
                                "{\"create_request\":{\"key\":\"YQ==\"}}");
        assertTrue(gateway.contains("use another member"), gateway);
        String snapshot = TestHttp.plain().outcome("POST", url + "/v3/maintenance/snapshot", "{}");
        assertFalse(snapshot.contains("use another member"), "the snapshot is refused");
    }

    /**
     * Makes h2's cache hold no more than its size. The cache keeps an evicted page through a weak
     * reference until a collection. A read takes such a page back without evicting another, so only
     * a read that reaches the disk restores the size.
     */
    private static void shrinkCache(KVGrpc.KVBlockingStub kv) {
        RangeRequest others =
                RangeRequest.newBuilder().setKey(key(DAMAGED_KEYS)).setRangeEnd(key(KEYS)).build();
        System.gc();
        assertEquals(KEYS - DAMAGED_KEYS, kv.range(others).getKvsCount());
        System.gc();
    }

    private static void awaitGrpc(String url, boolean accepted) {
        Await.until(
                "gRPC connections accepted: " + accepted,
                () -> {
                    try (MemberConnections channels =
                            MemberDialer.ofClient(Optional.empty()).connections("test")) {
                        MaintenanceGrpc.newBlockingStub(channels.to(Destination.at(url)))
                                .status(StatusRequest.getDefaultInstance());
                        return accepted;
                    } catch (StatusRuntimeException refused) {
                        return !accepted;
                    }
                });
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("/app/%02d".formatted(number));
    }

    private static long leaderOf(EmbeddedCluster cluster, String name) {
        return cluster.rpc(
                        name,
                        to ->
                                MaintenanceGrpc.newBlockingStub(to)
                                        .status(StatusRequest.getDefaultInstance()))
                .getLeader();
    }

    /** Damages each copy of a value in the file. */
    private static void flipAll(Path file, String mark) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int at = content.indexOf(mark); at >= 0; at = content.indexOf(mark, at + 1)) {
                channel.write(ByteBuffer.wrap(new byte[] {'='}), at);
            }
        }
    }
}
