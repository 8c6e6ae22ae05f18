package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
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
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.tests.process.FailoverClients.Kind;
import org.pdtoolkit.tests.process.FailoverClients.Loss;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/**
 * Runs each kind of client through each {@link MemberState}, under mutual TLS, with local TSO and a
 * watchdog.
 */
@Tag("long")
class MemberStatesProcessTest {
    private static final Duration WATCHDOG = Duration.ofSeconds(8);

    @TempDir private Path directory;
    private final Map<NodeProcess, NotifyListener> systemd = new HashMap<>();
    private TlsFiles tls;
    private TestHttp http;
    private PdEndpoints pd;
    private ProcessCluster cluster;

    private FailoverClients clients;

    @BeforeEach
    void start() throws Exception {
        Certificates certificates = Certificates.issue();
        tls = certificates.files(directory, true);
        http = TestHttp.tls(certificates.clientContext());
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of("file", "h2", "file"), directory)
                                .flags("--enable-local-tso=true", "--zone=" + FailoverClients.ZONE),
                        Optional.of(tls));
        for (NodeProcess node : cluster.nodes()) {
            NotifyListener listener =
                    new NotifyListener(directory.resolve(node.name() + ".notify").toString());
            systemd.put(node, listener);
            node.with(
                    Map.of(
                            "NOTIFY_SOCKET",
                            listener.address(),
                            "WATCHDOG_USEC",
                            Long.toString(WATCHDOG.toNanos() / 1_000)));
        }
        cluster.start();
        pd = cluster.endpoints();
        LoadingLeaderProcessTest.bootstrap(pd);
        cluster.nodes().forEach(node -> HeldRegions.awaitFiles(data(node)));
        cluster.addProxy("proxy", "--proxy=on", "--endpoints=" + String.join(",", pd.urls()))
                .start();
        clients = new FailoverClients(pd, cluster.clientUrl("proxy"), http);
        awaitServing();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {clients, cluster}) {
            if (part != null) {
                part.close();
            }
        }
        systemd.values().forEach(NotifyListener::close);
    }

    /**
     * Starting and catching up cannot be held, so a restart passes through them. An HTTP request
     * waits for that start, which takes CPU time, so the comparison needs an idle machine.
     */
    @TestFactory
    @Tag("timing")
    Stream<DynamicTest> clientsLoseNoMoreThanWithAKilledLeader() {
        NodeProcess first = leader();
        moveAllocatorTo(first);
        first.kill();
        Map<Kind, Loss> killed = report("killed", clients.settle());
        // A local allocator is replaced only when its lease has run out.
        Duration localLimit =
                killed.remove(Kind.LOCAL_TIMESTAMPS).duration().plus(FailoverClients.TIMEOUT);
        // A member needs up to a second to find its damage, and a request that is running may time
        // out.
        Duration limit =
                killed.values().stream()
                        .map(Loss::duration)
                        .max(Duration::compareTo)
                        .orElse(Duration.ZERO)
                        .plus(FailoverClients.TIMEOUT);
        // A contested member is not one of this cluster's; AdministratorSlipsTest has that state.
        return Stream.of(MemberState.values())
                .filter(state -> state != MemberState.CONTESTED)
                .map(state ->
                        DynamicTest.dynamicTest(
                                state.label(),
                                () ->
                                        check(
                                                state,
                                                kind ->
                                                        kind == Kind.LOCAL_TIMESTAMPS
                                                                ? localLimit
                                                                : limit)));
    }

    private void check(MemberState state, Function<Kind, Duration> limit) throws IOException {
        awaitServing();
        Map<Kind, Loss> losses = report(state.label(), lossIn(state, moveAllocatorTo(leader())));
        losses.entrySet()
                .removeIf(loss ->
                        loss.getValue().duration().compareTo(limit.apply(loss.getKey())) <= 0);
        assertEquals(Map.of(), losses, "losses above " + limit.apply(Kind.TIMESTAMPS));
    }

    private static Map<Kind, Loss> report(String state, Map<Kind, Loss> losses) {
        losses.forEach((kind, loss) ->
                System.out.printf("%s: %s lost %d ms%n", state, kind, loss.duration().toMillis()));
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
                yield whileLoading(
                        List.of(node),
                        () -> {
                            awaitWatchdog(node);
                            return clients.settle();
                        });
            }
            case HANDING_OVER -> after("POST", api + "/leader/resign");
            case STOPPING -> {
                assertEquals(0, node.stop());
                yield clients.settle();
            }
            case CONTESTED -> throw new IllegalArgumentException("needs a second cluster");
            case DAMAGED -> whileMoved(List.of(node), () -> whileDamaged(node));
            case REMOVED -> whileStayingForTidb(node);
        };
    }

    /** Makes one member lose both of its roles, as the killed one does. */
    private NodeProcess moveAllocatorTo(NodeProcess node) {
        after(
                "POST",
                cluster.clientUrl(node.name())
                        + "/pd/api/v1/tso/allocator/transfer/"
                        + node.name()
                        + "?dcLocation="
                        + FailoverClients.ZONE);
        return node;
    }

    private Map<Kind, Loss> whileDamaged(NodeProcess node) {
        node.awaitOutput("refuses gRPC clients");
        Pdctl.Output saved =
                pdctl(
                        cluster.clientUrl(node.name()),
                        "snapshot save --allow-stale " + directory.resolve("rescued"));
        assertEquals(0, saved.exitCode(), saved.err());
        awaitWatchdog(node);
        return clients.settle();
    }

    /** Replaces the other members by a new one, so that a TiDB knows only the one to remove. */
    private Map<Kind, Loss> whileStayingForTidb(NodeProcess node) {
        String url = cluster.clientUrl(node.name());
        String api = url + "/pd/api/v1";
        put("/topology/tidb/127.0.0.1:4000/ttl", 1);
        List<NodeProcess> others = cluster.nodes().stream().filter(other -> other != node).toList();
        others.forEach(other -> after("DELETE", api + "/members/name/" + other.name()));
        NodeProcess replaced = others.get(0);
        assertEquals(11, replaced.await(Await.SECONDS));
        // The clients know this URL, as clients with several addresses would.
        String known = "--client-urls=" + cluster.clientUrl(replaced.name());
        try (NodeProcess joined = cluster.add("new", known, "--join=" + url)) {
            joined.start();
            Await.until(
                    "the new voter",
                    () -> http.get(api + "/admin/identity").body().contains("known_in_ms"));
            clients.settle();
            Map<Kind, Loss> losses =
                    new TreeMap<>(after("DELETE", api + "/members/name/" + node.name()));
            node.awaitOutput("until TiDB has read");
            awaitWatchdog(node);
            losses.putAll(clients.settle());
            await(node, MemberState.REMOVED);
            assertLocalReadsWork(url);
            return losses;
        }
    }

    /** A local route must either be about the member itself, or be forwarded. */
    private void assertLocalReadsWork(String url) {
        for (ApiRoute route : ApiRoute.all()) {
            if (route.method().equals("GET")
                    && route.rule().local()
                    && !route.path().contains("{")) {
                String body = http.get(url + route.path()).body();
                boolean probe = route.path().matches(".*(ready|livez).*");
                assertTrue(probe || !body.contains("server stopped"), route.path() + ": " + body);
            }
        }
        assertEquals(200, http.get(url + "/pd/api/v1/config").statusCode());
    }

    /** Waits for signs of life that span more than the watchdog's timeout, at four in each. */
    private void awaitWatchdog(NodeProcess node) {
        NotifyListener listener = systemd.get(node);
        listener.clear();
        Await.value(
                "signs of life of " + node.name(),
                listener::received,
                lines -> Collections.frequency(lines, "WATCHDOG=1") > 5);
    }

    private Pdctl.Output pdctl(String url, String line) {
        return Pdctl.inProcess(
                Map.of("PD_ADDR", url), line + " " + String.join(" ", ProcessCluster.flags(tls)));
    }

    private Map<Kind, Loss> after(String method, String url) {
        Await.value(
                url,
                () -> http.send(TestHttp.request(method, url, "")),
                response -> response.statusCode() == 200);
        return clients.settle();
    }

    private Map<Kind, Loss> restart(NodeProcess node, int missedWrites) {
        node.kill();
        clients.settle();
        for (int i = 0; i < missedWrites; i++) {
            put("/large", 100_000);
        }
        return awaitServing();
    }

    private void put(String key, int valueBytes) {
        KVGrpc.newBlockingStub(pd.channel(pd.awaitServingLeader()))
                .put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                                .build());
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
        assertEquals(
                500,
                whileLoading(
                        all,
                        () -> {
                            clients.await(Kind.TIMESTAMPS, Kind.LOCAL_TIMESTAMPS, Kind.ETCD_WRITES);
                            return status(all.get(0), "/pd/api/v2/ready");
                        }));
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
                        http.outcome(
                                "GET",
                                cluster.clientUrl(node.name()) + "/pd/api/v1/admin/identity",
                                ""),
                text -> text.contains("\"state\": \"" + state.label()));
    }

    private int status(NodeProcess node, String path) {
        return http.get(cluster.clientUrl(node.name()) + path).statusCode();
    }

    private NodeProcess leader() {
        return cluster.node(pd.awaitLeader(Await.LIMIT).getName());
    }

    private Path data(NodeProcess node) {
        return directory.resolve(node.name()).resolve("data");
    }
}
