package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.tests.process.FailoverClients.Kind;
import org.pdtoolkit.tests.process.FailoverClients.Loss;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/** Runs each kind of client through each {@link MemberState}. */
@Tag("release")
class MemberStatesProcessTest {
    @TempDir private Path directory;
    private LocalCluster cluster;
    private NodeProcess proxy;
    private FailoverClients clients;

    @BeforeEach
    void start() throws Exception {
        cluster = new LocalCluster(List.of("file", "h2", "file"), directory, List.of());
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        PdEndpoints pd = cluster.endpoints();
        LoadingLeaderProcessTest.bootstrap(pd);
        cluster.nodes().forEach(node -> HeldRegions.awaitFiles(data(node)));
        String url = "http://127.0.0.1:" + Ports.free(1);
        proxy =
                new NodeProcess(
                        "proxy",
                        List.of(
                                "--proxy=on",
                                "--data-dir=" + directory.resolve("proxy"),
                                "--client-urls=" + url,
                                "--endpoints=" + String.join(",", pd.urls())),
                        directory.resolve("proxy.log"));
        proxy.start();
        clients = new FailoverClients(pd, url);
        awaitServing();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {clients, proxy, cluster}) {
            if (part != null) {
                part.close();
            }
        }
    }

    /** Starting and catching up cannot be held, so a restart passes through them. */
    @TestFactory
    Stream<DynamicTest> clientsLoseNoMoreThanWithAKilledLeader() {
        leader().kill();
        Map<Kind, Loss> killed = report("killed", clients.settle());
        // A member needs up to a second to find its damage, and a request that is running may time
        // out.
        Duration limit =
                killed.values().stream()
                        .map(Loss::duration)
                        .max(Duration::compareTo)
                        .orElse(Duration.ZERO)
                        .plus(FailoverClients.TIMEOUT);
        return Stream.of(MemberState.values())
                .map(state -> DynamicTest.dynamicTest(state.label(), () -> check(state, limit)));
    }

    private void check(MemberState state, Duration limit) throws IOException {
        awaitServing();
        Map<Kind, Loss> losses = report(state.label(), lossIn(state, leader()));
        losses.values().removeIf(loss -> loss.duration().compareTo(limit) <= 0);
        assertEquals(Map.of(), losses, "losses above " + limit);
    }

    private static Map<Kind, Loss> report(String state, Map<Kind, Loss> losses) {
        losses.forEach(
                (kind, loss) ->
                        System.out.printf(
                                "%s: %s lost %d ms%n", state, kind, loss.duration().toMillis()));
        return losses;
    }

    private Map<Kind, Loss> lossIn(MemberState state, NodeProcess node) throws IOException {
        String api = cluster.clientUrl(node.name()) + "/pd/api/v1";
        return switch (state) {
            case SERVING -> clients.settle();
            case STARTING -> restart(node, 0);
            case CATCHING_UP -> restart(node, 100);
            case LOADING -> {
                node.kill();
                clients.settle();
                yield whileLoading(List.of(node), clients::settle);
            }
            case HANDING_OVER -> after("POST", api + "/leader/resign");
            case DAMAGED -> whileMoved(List.of(node), clients::settle);
            case REMOVED -> after("DELETE", api + "/members/name/" + node.name());
        };
    }

    private Map<Kind, Loss> after(String method, String url) {
        Await.value(
                url,
                () -> TestHttp.plain().send(TestHttp.request(method, url, "")),
                response -> response.statusCode() == 200);
        return clients.settle();
    }

    private Map<Kind, Loss> restart(NodeProcess node, int missedWrites) {
        node.kill();
        clients.settle();
        PutRequest put =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/large"))
                        .setValue(ByteString.copyFrom(new byte[100_000]))
                        .build();
        Channel channel = cluster.endpoints().channel(cluster.endpoints().awaitServingLeader());
        for (int i = 0; i < missedWrites; i++) {
            KVGrpc.newBlockingStub(channel).put(put);
        }
        return awaitServing();
    }

    @Test
    void theClusterServesAgainAfterAllMembersWereInOneState() throws IOException {
        List<NodeProcess> all = cluster.nodes();
        all.forEach(NodeProcess::kill);
        all.get(0).start();
        await(all.get(0), MemberState.STARTING);
        assertEquals(503, status(all.get(0), "/health"));
        awaitServing();

        all.forEach(NodeProcess::kill);
        assertEquals(500, whileLoading(all, () -> status(all.get(0), "/pd/api/v2/ready")));
        awaitServing();

        assertEquals(503, whileMoved(all, () -> status(all.get(0), "/health")));
        awaitServing();
    }

    private <T> T whileLoading(List<NodeProcess> stopped, Supplier<T> check) throws IOException {
        HeldRegions held = new HeldRegions(stopped.stream().map(this::data).toList());
        try (held) {
            stopped.forEach(NodeProcess::start);
            stopped.forEach(node -> await(node, MemberState.LOADING));
            return check.get();
        }
    }

    private <T> T whileMoved(List<NodeProcess> nodes, Supplier<T> check) throws IOException {
        for (NodeProcess node : nodes) {
            Files.move(data(node), data(node).resolveSibling("moved"));
        }
        nodes.forEach(node -> await(node, MemberState.DAMAGED));
        T result = check.get();
        for (NodeProcess node : nodes) {
            Files.move(data(node).resolveSibling("moved"), data(node));
        }
        nodes.forEach(node -> assertEquals(1, node.await(Await.SECONDS)));
        return result;
    }

    /** Starts the stopped members, as a service manager does. */
    private Map<Kind, Loss> awaitServing() {
        cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
        cluster.nodes().forEach(node -> await(node, MemberState.SERVING));
        return clients.settle();
    }

    private void await(NodeProcess node, MemberState state) {
        Await.value(
                node.name() + " " + state,
                () ->
                        TestHttp.plain()
                                .outcome(
                                        "GET",
                                        cluster.clientUrl(node.name())
                                                + "/pd/api/v1/admin/identity",
                                        ""),
                text -> text.contains("\"state\": \"" + state.label()));
    }

    private int status(NodeProcess node, String path) {
        return TestHttp.plain().get(cluster.clientUrl(node.name()) + path).statusCode();
    }

    private NodeProcess leader() {
        return cluster.node(cluster.awaitLeader(Await.LIMIT));
    }

    private Path data(NodeProcess node) {
        return directory.resolve(node.name()).resolve("data");
    }
}
