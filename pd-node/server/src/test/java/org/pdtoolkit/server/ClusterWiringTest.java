package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Starts complete nodes and tests which regions they know after a restart and after a leader
 * change.
 */
@Tag("slow")
class ClusterWiringTest {

    private static final Region FIRST = region(2, "", "m", 3);
    private static final Region SECOND = region(4, "m", "", 3);
    private static final Store STORE =
            Store.newBuilder().setId(1).setAddress("one").setVersion("8.5.0").build();

    @TempDir private Path directory;

    @AutoClose private EmbeddedCluster cluster;

    private static Region region(long id, String start, String end, long version) {
        return Region.newBuilder()
                .setId(id)
                .setStartKey(ByteString.copyFromUtf8(start))
                .setEndKey(ByteString.copyFromUtf8(end))
                .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(version))
                .addPeers(Peer.newBuilder().setId(id + 1).setStoreId(1))
                .build();
    }

    private void start(int members) {
        cluster = new EmbeddedCluster(ClusterSpec.of(members, directory));
        cluster.start();
    }

    /** Retries the call on all nodes until one returns a result. */
    private <T> T await(Function<PDGrpc.PDBlockingStub, T> question) {
        return await(cluster.running(), question);
    }

    private <T> T await(List<String> nodes, Function<PDGrpc.PDBlockingStub, T> question) {
        return Await.value("a result from " + nodes, () -> ask(nodes, question), Objects::nonNull);
    }

    private <T> T ask(List<String> nodes, Function<PDGrpc.PDBlockingStub, T> question) {
        for (String node : nodes) {
            try {
                T answer =
                        question.apply(
                                PDGrpc.newBlockingStub(cluster.client(node).channel())
                                        .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS));
                if (answer != null) {
                    return answer;
                }
            } catch (StatusRuntimeException e) {
                // Try the next node: this one is not the leader, or is not ready yet.
            }
        }
        return null;
    }

    private RequestHeader header() {
        return await(pd -> {
            var header = pd.getMembers(GetMembersRequest.getDefaultInstance()).getHeader();
            return header.hasError()
                    ? null
                    : RequestHeader.newBuilder().setClusterId(header.getClusterId()).build();
        });
    }

    private static GetRegionResponse at(
            PDGrpc.PDBlockingStub pd, RequestHeader header, String key) {
        GetRegionResponse answer =
                pd.getRegion(
                        GetRegionRequest.newBuilder()
                                .setHeader(header)
                                .setRegionKey(ByteString.copyFromUtf8(key))
                                .build());
        return answer.getHeader().hasError() || !answer.hasRegion() ? null : answer;
    }

    private RequestHeader bootstrapWithOnePeer() {
        RequestHeader header = header();
        await(pd ->
                pd.bootstrap(
                        BootstrapRequest.newBuilder()
                                .setHeader(header)
                                .setStore(STORE)
                                .setRegion(region(2, "", "", 1))
                                .build()));
        return header;
    }

    /** Bootstraps the cluster with a store that has split its first region. */
    private RequestHeader bootstrap() {
        return bootstrap("");
    }

    private RequestHeader bootstrap(String reporter) {
        RequestHeader header = bootstrapWithOnePeer();
        // Retry: heartbeats are processed asynchronously, and are dropped if the node briefly loses
        // leadership.
        await(pd -> {
            pd.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(STORE).build());
            report(pd, header.toBuilder().setCallerComponent(reporter).build());
            GetRegionResponse answer = at(pd, header, "z");
            return answer != null && answer.getRegion().equals(SECOND) ? answer : null;
        });
        return header;
    }

    private static void report(PDGrpc.PDBlockingStub pd, RequestHeader header) {
        var reports = PDGrpc.newStub(pd.getChannel()).regionHeartbeat(new Deaf());
        for (Region region : List.of(FIRST, SECOND)) {
            reports.onNext(
                    RegionHeartbeatRequest.newBuilder()
                            .setHeader(header)
                            .setRegion(region)
                            .setLeader(region.getPeers(0))
                            .build());
        }
    }

    /** Ignores heartbeat responses. */
    private static final class Deaf implements StreamObserver<RegionHeartbeatResponse> {
        @Override
        public void onNext(RegionHeartbeatResponse command) {
            // This test does not need the heartbeat responses.
        }

        @Override
        public void onError(Throwable failure) {
            // Expected when the node shuts down.
        }

        @Override
        public void onCompleted() {
            // Expected when the node shuts down.
        }
    }

    @Test
    void aClusterIsInitializedOnceItsFirstRegionIsReplicatedOrSplit() {
        start(1);
        bootstrapWithOnePeer();
        assertFalse(isInitialized(), "one of three replicas");
        setMaxReplicas(1);
        assertTrue(isInitialized());
        setMaxReplicas(3);
        assertFalse(isInitialized());
        bootstrap();
        assertTrue(isInitialized(), "two regions");
    }

    private void setMaxReplicas(int count) {
        api("POST", "config/replicate", "{\"max-replicas\":" + count + "}");
    }

    private boolean isInitialized() {
        return api("GET", "cluster/status", "")
                .replace(" ", "")
                .contains("\"is_initialized\":true");
    }

    private String api(String method, String path, String body) {
        String url = cluster.clientUrl("pd1") + "/pd/api/v1/" + path;
        String outcome = TestHttp.plain().outcome(method, url, body);
        assertTrue(outcome.startsWith("200"), outcome);
        return outcome;
    }

    @Test
    void aRestartedNodeAnswersBeforeTheStoresHaveReported() throws IOException {
        start(1);
        RequestHeader header = bootstrap();
        cluster.stop("pd1");
        cluster.start("pd1");
        GetRegionResponse answer = await(pd -> at(pd, header, "z"));
        assertEquals(SECOND, answer.getRegion());
        assertEquals(FIRST, await(pd -> at(pd, header, "a")).getRegion());
        // Regions from disk are good enough for routing, but not for a promise.

        String verdict =
                RawHttp.get(cluster.address("pd1"), "/pd/api/v1/stores/ok-to-stop?store_id=1")
                        .body();
        assertTrue(verdict.matches("(?s).*\"ok\": false.*2 regions (cannot|already).*"), verdict);
    }

    /** The regions come from their store, or from a migration. */
    @ParameterizedTest
    @ValueSource(strings = {"", "pdctl-migrate"})
    void followersAnswerWhoeverAllowsItAndTheNextLeaderKnowsAllRegionsAndTheirLeaders(
            String reporter) {
        start(3);
        RequestHeader header = bootstrap(reporter);
        Metadata allowed = new Metadata();
        allowed.put(
                Metadata.Key.of("pd-allow-follower-handle", Metadata.ASCII_STRING_MARSHALLER), "");
        var interceptor = MetadataUtils.newAttachHeadersInterceptor(allowed);
        for (String node : cluster.running()) {
            assertEquals(
                    SECOND,
                    await(List.of(node), pd -> at(pd.withInterceptors(interceptor), header, "z"))
                            .getRegion());
        }
        cluster.stop(cluster.awaitLeader());
        GetRegionResponse answer = await(pd -> at(pd, header, "z"));
        assertEquals(SECOND, answer.getRegion());
        assertTrue(answer.hasLeader(), "as the former leader knew it");
    }
}
