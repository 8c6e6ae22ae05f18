package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.pdpb.GetGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Replaces the only member under clients that learn no more than an idle TiKV or a TiDB. */
@Tag("long")
class StoresFollowMembersTest {
    @TempDir Path directory;

    @AutoClose private ProcessCluster cluster;
    @AutoClose private PdEndpoints pd;
    private final TestHttp http = TestHttp.plain();

    /** The store's connection, and the members of the list that it read last. */
    private PDGrpc.PDBlockingStub leader;

    private List<String> known;
    private CompletableFuture<Void> streamEnded;

    @BeforeEach
    void create() {
        cluster = new ProcessCluster(ClusterSpec.of(0, directory));
        pd = new PdEndpoints(List.of(url(0), url(1), url(2)));
        known = List.of(url(0));
    }

    private String url(int member) {
        return cluster.clientUrl("pd" + member);
    }

    /** Reads the member list from a known member, and opens a heartbeat stream to the leader. */
    private boolean reconnect() {
        Optional<GetMembersResponse> list =
                known.stream()
                        .flatMap(url -> pd.members(url).stream())
                        .filter(found -> found.getLeader().getClientUrlsCount() > 0)
                        .findFirst();
        if (list.isEmpty()) {
            return false;
        }
        known =
                list.get().getMembersList().stream()
                        .flatMap(member -> member.getClientUrlsList().stream())
                        .toList();
        Channel channel = pd.channel(list.get().getLeader().getClientUrls(0));
        leader = PDGrpc.newBlockingStub(channel);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        streamEnded = ended;
        channel.newCall(PDGrpc.getRegionHeartbeatMethod(), CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                ended.complete(null);
                            }
                        },
                        new Metadata());
        // This call follows the stream on the same connection.
        return poll().equals("OK");
    }

    /** Polls the GC safe point. TiKV reconnects if that fails. */
    private String poll() {
        return EtcdSession.refusal(() ->
                leader.getGCSafePoint(
                        GetGCSafePointRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setClusterId(pd.clusterId()))
                                .build()));
    }

    private BlockingClientCall<TsoRequest, TsoResponse> timestamps(PdEndpoints client)
            throws InterruptedException, StatusException {
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(client.channel(url(0))).tso();
        assertNotNull(timestamp(stream));
        return stream;
    }

    private TsoResponse timestamp(BlockingClientCall<TsoRequest, TsoResponse> stream)
            throws InterruptedException, StatusException {
        stream.write(
                TsoRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(pd.clusterId()))
                        .setCount(1)
                        .build());
        return stream.read();
    }

    private void awaitVoters(int count) {
        try (EtcdSession session = EtcdSession.anonymous(url(0))) {
            Await.until(
                    "the voters",
                    () ->
                            session
                                            .cluster()
                                            .memberList(MemberListRequest.getDefaultInstance())
                                            .getMembersList()
                                            .stream()
                                            .filter(member ->
                                                    !member.getIsLearner()
                                                            && member.getClientURLsCount() > 0)
                                            .count()
                                    == count);
        }
    }

    @ParameterizedTest(name = "pdctl waits: {0}")
    @ValueSource(booleans = {true, false})
    void tidbCanReadTheNewListFromTheOldMemberForAMinute(boolean waits) throws Exception {
        NodeProcess first = cluster.start("pd0");
        pd.awaitServingLeader();
        String key =
                Base64.getEncoder()
                        .encodeToString(
                                "/topology/tidb/127.0.0.1:4000/ttl"
                                        .getBytes(StandardCharsets.UTF_8));
        assertTrue(
                http.outcome("POST", url(0) + "/v3/kv/put", "{\"key\":\"" + key + "\"}")
                        .startsWith("200"));
        cluster.start("pd1", "--join=" + url(0));
        awaitVoters(2);
        long promoted = System.nanoTime();
        Await.until(
                "the new voter",
                () ->
                        http.get(url(0) + "/pd/api/v1/admin/identity")
                                .body()
                                .contains("known_in_ms"));

        Pdctl.Output removal =
                Pdctl.inProcess(
                        Map.of("PD_ADDR", url(1)),
                        "member delete name pd0 --if-exists --yes" + (waits ? "" : " --no-wait"));
        assertEquals(0, removal.exitCode(), removal.err());
        assertEquals(waits, removal.err().contains("TiDB may not know pd1"), removal.err());
        if (!waits) {
            first.awaitOutput("until TiDB has read");
            ProcessHandle.of(first.pid()).orElseThrow().destroy();
            first.awaitOutput("stopping");
            try (EtcdSession tidb = EtcdSession.anonymous(url(0))) {
                assertEquals(
                        List.of(url(1)),
                        tidb.cluster()
                                .memberList(
                                        MemberListRequest.newBuilder()
                                                .setLinearizable(true)
                                                .build())
                                .getMembers(0)
                                .getClientURLsList());
            }
            first.await(90);
        }
        assertTrue(System.nanoTime() - promoted > TimeUnit.SECONDS.toNanos(60));
    }

    @Test
    void aStoreLearnsOfNewMembersAlsoFromOneThatIsRemoved() throws Exception {
        NodeProcess first = cluster.start("pd0");
        pd.awaitServingLeader();
        Await.until("the first connection", this::reconnect);

        BlockingClientCall<TsoRequest, TsoResponse> ofStore = timestamps(pd);
        PdEndpoints tidb = new PdEndpoints(List.of(url(0)));
        BlockingClientCall<TsoRequest, TsoResponse> ofTidb = timestamps(tidb);
        cluster.start("pd1", "--join=" + url(0));
        streamEnded.get(Await.SECONDS, TimeUnit.SECONDS);
        assertTrue(poll().contains("the PD members or the leader's term have changed"));
        assertThrows(StatusException.class, ofStore::read);
        try (tidb) {
            assertNotNull(timestamp(ofTidb));
        }
        assertTrue(reconnect());
        assertTrue(known.contains(url(1)), known.toString());
        awaitVoters(2);
        assertFalse(streamEnded.isDone(), "a promotion changes no URL");

        // The store has not yet polled when the member that it will ask is removed.
        cluster.start("pd2", "--join=" + url(0));
        known = List.of(url(0));
        streamEnded.get(Await.SECONDS, TimeUnit.SECONDS);
        Await.until(
                "the removal",
                () ->
                        http.outcome("DELETE", url(1) + "/pd/api/v1/members/name/pd0", "")
                                .matches("(?s)(200|404) .*"));
        first.awaitOutput("waiting before the exit");
        assertNotEquals("OK", poll());
        Await.until("the new leader", () -> reconnect() && !known.contains(url(0)));
        assertEquals(Set.of(url(1), url(2)), Set.copyOf(known));
        assertEquals(11, first.await(Await.SECONDS));
    }
}
