package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.pdapi.access.OpenApi;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/** Tests a complete node and the lifecycle of its components. */
class PdNodeTest {
    private static final int LEASE_SECONDS = 1;
    private static final int LOOK_MILLIS = 20;

    @TempDir private Path directory;

    private ClusterSpec spec() {
        return ClusterSpec.of(1, directory).flags(Elections.SLOW).flags("--lease=" + LEASE_SECONDS);
    }

    private NodeConfig config() {
        return EmbeddedCluster.load(spec().arguments("pd1"));
    }

    /**
     * Checks {@code --listen-client-http-urls}. In PD mode the regular client URL must still serve
     * HTTP, because members advertise that URL to each other.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void httpMayHaveUrlsOfItsOwn(boolean etcdOnly) throws Exception {
        String http = "http://127.0.0.1:" + Ports.free(1);
        try (EmbeddedCluster cluster = new EmbeddedCluster(ClusterSpec.of(1, directory))) {
            cluster.start("pd1", "--listen-client-http-urls=" + http, "--etcd-only=" + etcdOnly);
            String client = cluster.clientUrl("pd1");
            assertEquals("200", status(http));
            assertEquals(etcdOnly ? "400" : "200", status(client));
            assertEquals(Status.Code.OK, range(client));
            assertNotEquals(Status.Code.OK, range(http));
        }
    }

    private static String status(String url) throws IOException {
        URI uri = URI.create(url);
        try (RawHttp http = new RawHttp(new InetSocketAddress(uri.getHost(), uri.getPort()))) {
            http.send("GET", "/version", Map.of("Connection", "close"), "");
            return http.rest().split(" ")[1];
        }
    }

    private static Status.Code range(String url) {
        URI uri = URI.create(url);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext().build();
        try {
            KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                    .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theLeaseIsRenewedWhileATaskOfTheAdaptersBlocks() throws Exception {
        CompletableFuture<NodeContext> setup = new CompletableFuture<>();
        CompletableFuture<PdLeadership> placement = new CompletableFuture<>();
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        PdNode node =
                PdNode.start(
                        config(),
                        given -> {
                            NodeWiring parts = NodeWiring.of(given);
                            setup.complete(given);
                            placement.complete(parts.placement().orElseThrow().leadership());
                            return parts;
                        },
                        failure -> released.countDown());
        try {
            PdLeadership leadership = placement.join();
            Await.until("a serving leader", () -> leadership.serving() || released.getCount() == 0);
            setup.join()
                    .threads()
                    .timer()
                    .execute(() -> {
                        blocked.countDown();
                        awaitQuietly(released);
                    });
            assertTrue(blocked.await(Await.SECONDS, TimeUnit.SECONDS));
            int looks = 2 * LEASE_SECONDS * 1_000 / LOOK_MILLIS;
            for (int look = 0; look < looks; look++) {
                assertTrue(leadership.serving(), "lease lost at look " + look);
                assertFalse(released.await(LOOK_MILLIS, TimeUnit.MILLISECONDS), "node failed");
            }
        } finally {
            released.countDown();
            node.close();
        }
    }

    /**
     * The metrics have the names that etcd's dashboards and alerts use, in a format that promtool
     * accepts.
     */
    @Test
    void figuresAreNamedAsEtcdsDashboardsAndPrometheusWantThem() {
        String page;
        try (EmbeddedCluster cluster = EmbeddedCluster.single(directory.resolve("data"))) {
            page = cluster.context("pd1").metrics().scrape();
        }
        for (String name :
                List.of(
                        "etcd_server_health_success",
                        "etcd_server_health_failures",
                        "etcd_server_slow_apply_total",
                        "etcd_debugging_mvcc_current_revision",
                        "etcd_debugging_mvcc_compact_revision",
                        "etcd_server_is_learner",
                        "etcd_server_heartbeat_send_failures_total",
                        "etcd_server_read_indexes_failed_total")) {
            assertTrue(page.contains("\n" + name + " "), name);
        }
        for (String line : page.lines().filter(text -> text.startsWith("# TYPE ")).toList()) {
            String[] words = line.split(" ");
            boolean total = words[2].endsWith("_total");
            assertTrue(words[3].equals("untyped") || total == words[3].equals("counter"), line);
            assertFalse(words[2].matches(".*_(count|sum|bucket)"), line);
        }
    }

    @Test
    void theApiDescriptionHasEveryRouteAndNoOther() {
        Router router = new Router();
        PdNode.start(
                        config(),
                        given -> {
                            NodeWiring parts = NodeWiring.of(given);
                            parts.collect(Wiring::endpoints).forEach(pages -> pages.addTo(router));
                            return new NodeWiring(
                                    parts.all().stream().map(PdNodeTest::onlyClosed).toList(),
                                    Optional.empty());
                        },
                        failure -> {})
                .close();
        Set<String> served = new TreeSet<>();
        router.routes().forEach(route -> served.add(plain(route.replace(Router.ANY, "GET"))));
        Set<String> described = new TreeSet<>();
        Map<?, ?> paths = (Map<?, ?>) ((Map<?, ?>) OpenApi.document()).get("paths");
        paths.forEach((path, item) ->
                ((Map<?, ?>) item)
                        .keySet()
                        .forEach(method -> described.add(plain(method + " " + path))));

        assertEquals(List.of(), served.stream().filter(r -> !described.contains(r)).toList());
        assertEquals(List.of(), described.stream().filter(r -> !served.contains(r)).toList());
    }

    /**
     * Wraps a {@link Wiring} so that only {@code close} is delegated. The test has already
     * registered the wiring's endpoints, and they cannot be registered twice.
     */
    private static Wiring onlyClosed(Wiring part) {
        return new Wiring() {
            @Override
            public void close() {
                part.close();
            }
        };
    }

    private static String plain(String route) {
        return route.toLowerCase(Locale.ROOT).replaceAll("\\{[^}]*}", "{}");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void partsStartInOrderAndEndInReverse() {
        List<String> calls = new ArrayList<>();
        NodeWiring parts =
                new NodeWiring(
                        List.of(recording("a", calls), recording("b", calls)), Optional.empty());
        parts.start();
        parts.stop();
        parts.close();
        assertEquals(
                List.of("start a", "start b", "stop b", "stop a", "close b", "close a"), calls);
    }

    private static Wiring recording(String name, List<String> calls) {
        return new Wiring() {
            @Override
            public void start() {
                calls.add("start " + name);
            }

            @Override
            public void stop() {
                calls.add("stop " + name);
            }

            @Override
            public void close() {
                calls.add("close " + name);
            }
        };
    }
}
