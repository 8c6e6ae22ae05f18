package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.meta_storagepb.GetRequest;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.resource_manager.ListResourceGroupsRequest;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;

/** Tests what a leader serves, and what pdctl says, while the stored regions are being loaded. */
class LoadingLeaderProcessTest {
    private static final String BOOTSTRAP =
            "store { id: 1 address: 'mock://1' version: '8.5.0' }"
                    + " region { id: 2 region_epoch { conf_ver: 1 version: 1 }"
                    + " peers { id: 3 store_id: 1 } }";

    @TempDir private Path directory;
    @AutoClose private ProcessCluster cluster;
    private String url;

    @BeforeEach
    void create() {
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        url = cluster.clientUrl("pd1");
    }

    /** Bootstraps with one region, and reports a change of it, which makes the members store it. */
    static void bootstrap(PdEndpoints pd) throws Exception {
        String leader = pd.awaitServingLeader();
        assertFalse(call(pd, leader, PDGrpc.getBootstrapMethod(), BOOTSTRAP).contains("error"));
        PDGrpc.newBlockingV2Stub(pd.channel(leader)).regionHeartbeat().write(heartbeat(pd, 2));
    }

    private static RegionHeartbeatRequest heartbeat(PdEndpoints pd, int version)
            throws IOException {
        String text =
                "header { cluster_id: %d } leader { id: 3 store_id: 1 }"
                        + " region { id: 2 end_key: '%s' region_epoch { conf_ver: 1 version: %d }"
                        + " peers { id: 3 store_id: 1 } }";
        return TextFormat.parse(
                text.formatted(pd.clusterId(), "z".repeat(1_000), version),
                RegionHeartbeatRequest.class);
    }

    private void bootstrap() throws Exception {
        try (NodeProcess node = cluster.start("pd1");
                PdEndpoints pd = new PdEndpoints(List.of(url))) {
            bootstrap(pd);
            HeldRegions.awaitFiles(cluster.dataDir("pd1"));
            node.kill();
        }
    }

    /** Returns the response or the status as text. */
    private static <Q extends Message> String call(
            PdEndpoints pd,
            String url,
            MethodDescriptor<Q, ? extends Message> method,
            String request)
            throws IOException {
        return call(pd, pd.channel(url), method, request);
    }

    private String callAs(
            String userAgent,
            PdEndpoints pd,
            MethodDescriptor<? extends Message, ? extends Message> method)
            throws IOException {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(url.replace("http://", ""))
                        .usePlaintext()
                        .userAgent(userAgent)
                        .build();
        try {
            return call(pd, channel, method, "");
        } finally {
            channel.shutdownNow();
        }
    }

    private static <Q extends Message> String call(
            PdEndpoints pd,
            Channel channel,
            MethodDescriptor<Q, ? extends Message> method,
            String request)
            throws IOException {
        Class<Q> type =
                ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller())
                        .getMessageClass();
        Q message =
                TextFormat.parse("header { cluster_id: " + pd.clusterId() + " } " + request, type);
        try {
            return ClientCalls.blockingUnaryCall(
                            channel,
                            method,
                            CallOptions.DEFAULT.withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS),
                            message)
                    .toString();
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    private void assertResponds(
            PdEndpoints pd,
            MethodDescriptor<? extends Message, ? extends Message> method,
            String request,
            String expected)
            throws IOException {
        String response = call(pd, url, method, request);
        assertTrue(response.contains(expected), method.getFullMethodName() + ": " + response);
    }

    private void assertServesRecords(PdEndpoints pd) throws IOException {
        assertResponds(pd, PDGrpc.getGetStoreMethod(), "store_id: 1", "mock://1");
        assertResponds(pd, PDGrpc.getGetStoreMethod(), "store_id: 9", "not found");
        assertResponds(
                pd,
                PDGrpc.getUpdateServiceGCSafePointMethod(),
                "service_id: 'br' TTL: 600 safe_point: 70",
                "gc_worker");
        assertResponds(pd, KeyspaceGrpc.getLoadKeyspaceMethod(), "name: 'DEFAULT'", "DEFAULT");
        assertResponds(
                pd,
                PDGrpc.getStoreHeartbeatMethod(),
                "stats { store_id: 1 }",
                "message: \"the leader is loading");
        assertResponds(pd, PDGrpc.getIsBootstrappedMethod(), "", "bootstrapped: true");
        assertResponds(pd, PDGrpc.getGetExternalTimestampMethod(), "", "cluster_id");
        assertResponds(pd, PDGrpc.getPutStoreMethod(), "", "UNAVAILABLE: not leader");
        // TiKV would exit at PutStore, so it must wait at the call before.
        assertEquals(
                "UNAVAILABLE: not leader",
                callAs("grpc-rust/0.10.4", pd, PDGrpc.getIsBootstrappedMethod()));
        assertTrue(
                callAs("grpc-c++/1.44.0", pd, PDGrpc.getGetAllStoresMethod()).contains("mock://1"));
        assertTrue(
                TestHttp.plain().get(url + "/pd/api/v1/members").body().contains("leader_loading"));
        assertEquals(0, Pdctl.inProcess(Map.of("PD_ADDR", url), "tso now").exitCode());
        Pdctl.Output wait = Pdctl.inProcess(Map.of("PD_ADDR", url), "wait ready --wait 1s");
        assertTrue(wait.exitCode() != 0 && wait.err().contains("loading its regions"), wait.err());
    }

    /** Returns the responses of all GET routes that are declared to need no region. */
    private Map<String, String> declaredReads() {
        Map<String, String> responses = new TreeMap<>();
        for (ApiRoute route : ApiRoute.all()) {
            if (route.method().equals("GET")
                    && route.rule().loading() == EndpointTable.Loading.SERVES) {
                String path = route.path().replace("{id}", "0").replaceAll("\\{.*}", "DEFAULT");
                responses.put(
                        path,
                        TestHttp.plain()
                                .outcome("GET", url + path, "")
                                .replaceAll(",\\s*\"leader_loading\": true", ""));
            }
        }
        assertTrue(responses.get("/pd/api/v1/gc/safepoint").contains("\"br\""));
        return responses;
    }

    /**
     * Sends heartbeats until flow control stops them, which must not stop the store's other calls.
     */
    private void fillHeartbeatStream(PdEndpoints pd) throws Exception {
        RegionHeartbeatRequest heartbeat = heartbeat(pd, 8);
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(pd.channel(url)).regionHeartbeat();
        assertThrows(
                TimeoutException.class,
                () -> {
                    for (int i = 0; i < 100_000; i++) {
                        assertTrue(stream.write(heartbeat, 1, TimeUnit.SECONDS));
                    }
                });
    }

    @Test
    void itServesWhatNeedsNoRegionAndPdctlNamesTheLoad() throws Exception {
        bootstrap();
        HeldRegions held = new HeldRegions(List.of(cluster.dataDir("pd1")));
        NodeProcess node = cluster.start("pd1");
        try (held;
                node;
                PdEndpoints pd = new PdEndpoints(List.of(url))) {
            Await.until(
                    "the election",
                    () ->
                            pd.members(url)
                                    .filter(list -> list.getLeader().getName().equals("pd1"))
                                    .isPresent());
            List<CompletableFuture<Pdctl.Output>> commands =
                    Stream.of("doctor", "explain leader", "recover")
                            .map(line ->
                                    CompletableFuture.supplyAsync(
                                            () ->
                                                    Pdctl.inProcess(
                                                            Map.of("PD_ADDR", url),
                                                            line + " -o json"),
                                            task -> new Thread(task).start()))
                            .toList();
            fillHeartbeatStream(pd);
            assertServesRecords(pd);
            assertServesWithoutRegions(pd.channel(url));
            Map<String, String> whileLoading = declaredReads();
            for (CompletableFuture<Pdctl.Output> command : commands) {
                assertTrue(
                        command.join()
                                .out()
                                .matches(
                                        "(?s).*is loading its regions.*serves timestamps"
                                                + ".*a restart begins it again.*"),
                        command.join().toString());
            }
            held.release();
            Await.until(
                    "the end of the load",
                    () ->
                            !TestHttp.plain()
                                    .get(url + "/pd/api/v1/admin/identity")
                                    .body()
                                    .contains("loading"));
            Await.until(
                    "the held heartbeats",
                    () -> call(pd, url, PDGrpc.getGetRegionMethod(), "").contains("version: 8"));
            assertEquals(declaredReads(), whileLoading);
        }
    }

    private static void assertServesWithoutRegions(Channel channel) throws Exception {
        assertEquals(
                "OK",
                EtcdSession.refusal(() ->
                        ResourceManagerGrpc.newBlockingStub(channel)
                                .listResourceGroups(
                                        ListResourceGroupsRequest.getDefaultInstance())));
        GetRequest settings =
                TextFormat.parse("key: 'resource_group/controller'", GetRequest.class);
        assertFalse(MetaStorageGrpc.newBlockingStub(channel).get(settings).getHeader().hasError());
        BlockingClientCall<TokenBucketsRequest, TokenBucketsResponse> tokens =
                ResourceManagerGrpc.newBlockingV2Stub(channel).acquireTokenBuckets();
        tokens.write(
                TextFormat.parse(
                        "client_unique_id: 7 target_request_period_ms: 5000"
                                + " requests { resource_group_name: 'default'"
                                + " ru_items { request_r_u { value: 500 } }"
                                + " consumption_since_last_request {} }",
                        TokenBucketsRequest.class));
        assertEquals(1, tokens.read().getResponsesCount());
        assertTrue(
                EtcdSession.refusal(() ->
                                PDGrpc.newBlockingStub(channel)
                                        .getRegion(GetRegionRequest.getDefaultInstance()))
                        .startsWith("UNAVAILABLE"));
    }
}
