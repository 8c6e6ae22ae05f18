package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Channel;
import io.grpc.stub.BlockingClientCall;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.meta_storagepb.GetRequest;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ListResourceGroupsRequest;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;

/** Tests what a leader serves, and what pdctl says, while the stored regions are being loaded. */
class LoadingLeaderProcessTest {
    /** A lease delays each opening of the file until the input ends, for at most 45 s. */
    private static final String HOLD_FILE =
            """
        import fcntl, signal, sys
        signal.signal(signal.SIGIO, signal.SIG_IGN)
        held = open(sys.argv[1], "r+b")
        fcntl.fcntl(held, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        print(flush=True)
        sys.stdin.read()
        """;

    @TempDir private Path directory;
    private final int port = Ports.free(2);
    private final String url = "http://127.0.0.1:" + port;

    private NodeProcess start() {
        NodeProcess node =
                new NodeProcess(
                        "pd1",
                        List.of(
                                "--name=pd1",
                                "--data-dir=" + directory.resolve("pd1"),
                                "--client-urls=" + url,
                                "--peer-urls=http://127.0.0.1:" + (port + 1)),
                        directory.resolve("pd1.log"));
        node.start();
        return node;
    }

    /** Returns the region file of a stopped member. */
    private Path bootstrap() throws IOException {
        try (NodeProcess node = start();
                PdEndpoints pd = new PdEndpoints(List.of(url))) {
            pd.awaitServingLeader();
            BootstrapRequest request =
                    TextFormat.parse(
                            "header { cluster_id: "
                                    + pd.clusterId()
                                    + " } store { id: 1 address: 'mock://1' version: '8.5.0' }"
                                    + " region { id: 2 region_epoch { conf_ver: 1 version: 1 }"
                                    + " peers { id: 3 store_id: 1 } }",
                            BootstrapRequest.class);
            assertFalse(
                    PDGrpc.newBlockingStub(pd.channel(url))
                            .bootstrap(request)
                            .getHeader()
                            .hasError());
            File regions = directory.resolve("pd1/regions").toFile();
            File[] files =
                    Await.value(
                            "a region file",
                            () -> regions.listFiles((parent, name) -> name.endsWith(".regions")),
                            found -> found != null && found.length > 0);
            node.kill();
            return files[0].toPath();
        }
    }

    private static Process hold(Path file) throws IOException {
        Process holder;
        try {
            holder = new ProcessBuilder("python3", "-c", HOLD_FILE, file.toString()).start();
        } catch (IOException e) {
            return Assumptions.abort("python3 is not installed");
        }
        assertEquals('\n', holder.getInputStream().read(), "cannot lease " + file);
        return holder;
    }

    @Test
    void itServesTokensAndPdctlNamesTheLoad() throws Exception {
        Process holder = hold(bootstrap());
        NodeProcess node = start();
        try (node;
                PdEndpoints pd = new PdEndpoints(List.of(url))) {
            Await.until(
                    "the election",
                    () ->
                            pd.members(url)
                                    .filter(list -> list.getLeader().getName().equals("pd1"))
                                    .isPresent());
            List<CompletableFuture<Pdctl.Output>> commands =
                    Stream.of("doctor", "explain leader", "recover")
                            .map(
                                    line ->
                                            CompletableFuture.supplyAsync(
                                                    () ->
                                                            Pdctl.inProcess(
                                                                    Map.of("PD_ADDR", url),
                                                                    line + " -o json"),
                                                    task -> new Thread(task).start()))
                            .toList();
            assertServesWithoutRegions(pd.channel(url));
            for (CompletableFuture<Pdctl.Output> command : commands) {
                assertTrue(
                        command.join()
                                .out()
                                .matches(
                                        "(?s).*is loading its regions.*serves timestamps"
                                                + ".*a restart begins it again.*"),
                        command.join().toString());
            }
            holder.destroy();
            Await.until(
                    "the end of the load",
                    () ->
                            !TestHttp.plain()
                                    .get(url + "/pd/api/v1/admin/identity")
                                    .body()
                                    .contains("loading"));
        } finally {
            holder.destroy();
        }
    }

    private static void assertServesWithoutRegions(Channel channel) throws Exception {
        assertEquals(
                "OK",
                EtcdSession.refusal(
                        () ->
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
                EtcdSession.refusal(
                                () ->
                                        PDGrpc.newBlockingStub(channel)
                                                .getRegion(GetRegionRequest.getDefaultInstance()))
                        .startsWith("UNAVAILABLE"));
    }
}
