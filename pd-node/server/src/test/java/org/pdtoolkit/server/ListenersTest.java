package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;

/** Tests the flags on which etcd's clients and probes depend, and what they see during a stop. */
@Tag("slow")
class ListenersTest {
    @TempDir Path directory;
    @AutoClose private EmbeddedCluster cluster;
    private InetSocketAddress clients;
    private final InetSocketAddress other = Ports.address();

    private static String url(String scheme, InetSocketAddress address) {
        return scheme + "://127.0.0.1:" + address.getPort();
    }

    @BeforeEach
    void create() {
        cluster = new EmbeddedCluster(ClusterSpec.of(0, directory).flags(EmbeddedCluster.STEADY));
        clients = cluster.address("pd1");
    }

    private ApiClient client() {
        return new ApiClient(clients, Optional.empty(), Map.of(), () -> "0");
    }

    private int status(String path) throws IOException {
        return RawHttp.get(other, path).status();
    }

    @Test
    void theMetricsPortServesProbesAndNoData() throws IOException {
        cluster.start(
                "pd1",
                "--listen-metrics-urls=" + url("http", other),
                "--host-whitelist=pd",
                "--role-admin=user:admin");
        Await.until("readiness", () -> status("/readyz") == 200);
        for (String path :
                List.of("/livez", "/health?serializable=true", "/readyz/data_corruption")) {
            assertEquals(200, status(path), path);
        }
        assertEquals(401, status("/metrics"));
        for (String path : List.of("/v3/kv/range", "/pd/api/v1/members", "/livez/../version")) {
            assertEquals(404, status(path), path);
        }
    }

    @Test
    void aForeignOriginIsRefusedOnEveryPort() throws IOException {
        InetSocketAddress http = Ports.address();
        cluster.start(
                "pd1",
                "--listen-metrics-urls=" + url("http", other),
                "--listen-client-http-urls=" + url("http", http));
        for (InetSocketAddress port : List.of(clients, http, other)) {
            for (String line :
                    List.of(
                            "GET /metrics",
                            "POST /v3/kv/deleterange",
                            "POST /v3beta/kv/range",
                            "POST /pd/api/v1/config",
                            "OPTIONS /")) {
                String[] words = line.split(" ");
                RawHttp.Response refusal =
                        RawHttp.request(
                                port,
                                words[0],
                                words[1],
                                Map.of("Origin", "https://news.test"),
                                "{}");
                assertEquals(403, refusal.status(), line);
                assertTrue(refusal.body().contains("--cors"), refusal.body());
            }
            Map<String, String> own = Map.of("Origin", url("http", port));
            assertEquals(200, RawHttp.request(port, "GET", "/livez", own, "").status());
        }
    }

    @Test
    void theMetricsPortDoesNotWaitForAQuorum() throws IOException {
        cluster.start(
                "pd1",
                "--etcd-only",
                "--listen-metrics-urls=" + url("http", other),
                "--initial-cluster=pd1="
                        + cluster.peerUrl("pd1")
                        + ",pd2="
                        + cluster.peerUrl("pd2"));
        assertEquals(200, status("/livez"));
        assertEquals(200, status("/metrics"));
    }

    @Test
    void eachClientUrlHasItsOwnScheme() throws Exception {
        TlsFiles files = Certificates.issue().files(directory, true);
        cluster.start(
                "pd1",
                "--client-urls=" + url("https", clients) + "," + url("http", other),
                "--etcd-only",
                "--cert=" + directory.resolve("node.pem"),
                "--key=" + directory.resolve("node.key"));
        try (ApiClient secure = new ApiClient(clients, Optional.of(files), Map.of(), () -> "0")) {
            assertEquals(200, status("/version"));
            secure.require("GET /version", "");
            assertEquals(400, RawHttp.get(clients, "/version").status());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anHttpUrlAmongHttpsOnesAcceptsTlsAndLocalPlaintext(boolean allowed) throws Exception {
        TlsFiles files = Certificates.issue().files(directory, true);
        cluster.start(
                "pd1",
                "--client-urls=" + url("https", clients) + ",http://0.0.0.0:" + other.getPort(),
                "--advertise-client-urls=" + url("https", clients),
                "--etcd-only",
                "--allow-plaintext-clients=" + allowed,
                "--cacert=" + files.authority().orElseThrow(),
                "--cert=" + directory.resolve("node.pem"),
                "--key=" + directory.resolve("node.key"));
        try (ApiClient secure = new ApiClient(other, Optional.of(files), Map.of(), () -> "0");
                ApiClient plain = new ApiClient(other, Optional.empty(), Map.of(), () -> "0")) {
            for (ApiClient client : List.of(secure, plain)) {
                client.await("etcdserverpb.KV/Put", "key: 'a'");
                assertTrue(
                        client.require("GET /metrics", "")
                                .text()
                                .contains("pd_client_plaintext_urls " + (allowed ? 1 : 0)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void maxTxnOpsLimitsClientsButNotPd(int limit) {
        cluster.start("pd1", "--max-txn-ops=" + limit);
        try (ApiClient client = client()) {
            cluster.eventually("pdpb.PD/Bootstrap", EmbeddedCluster.BOOTSTRAP);
            StringBuilder puts = new StringBuilder();
            for (int i = 0; i < limit; i++) {
                puts.append("success { request_put { key: 'k" + i + "' } } ");
            }
            client.require("etcdserverpb.KV/Txn", puts.toString());
            String refused =
                    client.call(
                                    "etcdserverpb.KV/Txn",
                                    puts + "success { request_put { key: 'x' } }")
                            .text();
            assertTrue(refused.contains("too many operations"), refused);
        }
    }

    @Test
    void aStoppingMemberGivesOnlyErrorsThatClientsRetry() throws InterruptedException {
        Map<String, String> calls =
                Map.of(
                        "etcdserverpb.KV/Put",
                        "key: 'a'",
                        "etcdserverpb.KV/Range",
                        "key: 'a' range_end: 'z' serializable: true",
                        "etcdserverpb.KV/Txn",
                        "success { request_range { key: 'a' } }",
                        "etcdserverpb.Lease/LeaseTimeToLive",
                        "ID: 1",
                        "etcdserverpb.Maintenance/Hash",
                        "",
                        "pdpb.PD/LoadGlobalConfig",
                        "config_path: '/global/config/'");
        Set<String> errors = ConcurrentHashMap.newKeySet();
        CountDownLatch running = new CountDownLatch(calls.size());
        AtomicBoolean stopped = new AtomicBoolean();
        List<Thread> threads = new ArrayList<>();
        cluster.start("pd1");
        try {
            calls.forEach((method, request) ->
                    threads.add(
                            new Thread(() -> {
                                try (ApiClient client = client()) {
                                    client.await(method, request);
                                    running.countDown();
                                    while (!stopped.get()) {
                                        ApiClient.Response response = client.call(method, request);
                                        if (!response.ok()
                                                && !response.text().contains("UNAVAILABLE")) {
                                            errors.add(method + ": " + response.text());
                                        }
                                    }
                                }
                            })));
            threads.forEach(Thread::start);
            assertTrue(running.await(Await.SECONDS, TimeUnit.SECONDS));
        } finally {
            cluster.stop("pd1");
            stopped.set(true);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals(Set.of(), errors);
    }

    @Test
    void theDashboardsOldAddressesNameTheStandaloneProgram() throws IOException {
        cluster.start("pd1");
        for (String path : List.of("/dashboard/", "/dashboard/api/info/info")) {
            assertTrue(RawHttp.get(clients, path).body().contains("tidb-dashboard --pd"), path);
        }
    }
}
