package org.pdtoolkit.pdapi.storeconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.store.StoreConfigJson;
import org.pdtoolkit.cluster.store.StoreConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreConfig;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.JsonTree;

/** Runs the sync against loopback HTTP servers that simulate TiKV's status port. */
class StoreConfigSyncTest {
    private static final String TIKV =
            """
            {"log": {"level": "info"}, "storage": {"engine": "raft-kv", "data-dir": "/data"},
             "coprocessor": {"region-max-size": "384MiB", "region-split-size": "256MiB",
               "region-max-keys": 3840000, "region-split-keys": 2560000,
               "enable-region-bucket": true, "region-bucket-size": "50MiB"}}
            """;
    private static final RegionSizes TIKV_SIZES = new RegionSizes(384, 256, 3_840_000, 2_560_000);

    private final ScriptedScheduling leader = member();
    private final Cluster cluster = leader.scheduling.cluster();
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Long> contacted = new CopyOnWriteArrayList<>();
    private final CountDownLatch testOver = new CountDownLatch(1);
    private StoreConfigSync sync =
            new StoreConfigSync(leader, new StoreStatusClient(Optional.empty()));

    private static ScriptedScheduling member() {
        return new ScriptedScheduling(
                new ConfigRecords(), new StoreConfigRecords(), new SchedulerRecords());
    }

    @AfterEach
    void close() {
        testOver.countDown();
        sync.close();
        servers.forEach(server -> server.stop(0));
    }

    private static HttpHandler responding(Supplier<String> body) {
        return exchange -> {
            byte[] bytes = body.get().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        };
    }

    private Store store(long id, HttpHandler handler) throws IOException {
        return store(id, HttpServer.create(), handler, Map.of());
    }

    private Store store(long id, HttpServer server, HttpHandler handler, Map<String, String> labels)
            throws IOException {
        server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/config",
                exchange -> {
                    contacted.add(id);
                    handler.handle(exchange);
                });
        server.start();
        servers.add(server);
        String status = "127.0.0.1:" + server.getAddress().getPort();
        Store store =
                new Store(
                        new StoreInfo(
                                id,
                                status,
                                "",
                                status,
                                "",
                                "",
                                "",
                                labels,
                                NodeState.SERVING,
                                false,
                                0,
                                0));
        cluster.stores().put(store);
        store.heartbeat(StoreStats.ofSpace(2, 1, 1), cluster.now());
        return store;
    }

    /** Advances the clock, sends heartbeats, and returns the failure of the next tick, or null. */
    private Throwable tickAfter(long millis) {
        cluster.now(cluster.now() + millis);
        cluster.stores().all().forEach(store -> store.heartbeat(store.stats(), cluster.now()));
        return sync.tick().handle((done, failure) -> failure).join();
    }

    /**
     * Retries until a sync succeeds: the first request of a cold JVM on a busy machine can time
     * out.
     */
    private void awaitSync() {
        while (tickAfter(StoreConfigSync.INTERVAL_MILLIS) != null) {
            contacted.clear();
        }
    }

    @Test
    void sizesAndBucketsFollowTheStoreAndSurviveALeaderChange() throws IOException {
        store(1, responding(() -> TIKV));

        awaitSync();

        Cluster next =
                member().with(KeyPath.CONFIG, leader.records().get(KeyPath.CONFIG))
                        .scheduling
                        .cluster();
        for (Cluster state : List.of(cluster, next)) {
            assertEquals(TIKV_SIZES, state.regionSizes());
            assertTrue(state.regions().snapshot().bucketsEnabled());
        }
        assertEquals(
                "{\"store\":{\"coprocessor\":{\"region-max-size\":\"384MiB\","
                        + "\"region-split-size\":\"256MiB\",\"region-max-keys\":3840000,"
                        + "\"region-split-keys\":2560000,\"enable-region-bucket\":true,"
                        + "\"region-bucket-size\":\"50MiB\"},"
                        + "\"storage\":{\"engine\":\"raft-kv\"}}}",
                new String(leader.records().get(KeyPath.CONFIG).toArray(), StandardCharsets.UTF_8));
    }

    @Test
    void readsOnceAMinuteAndWritesOnlyChanges() throws IOException {
        AtomicReference<String> config = new AtomicReference<>(TIKV);
        store(1, responding(config::get));
        awaitSync();

        tickAfter(StoreConfigSync.INTERVAL_MILLIS - 1);
        assertEquals(1, contacted.size());
        awaitSync();
        assertEquals(1, leader.written);

        config.set(TIKV.replace("384MiB", "1GiB").replace("true", "null"));
        awaitSync();
        assertEquals(1024, cluster.regionSizes().maxMib());
        assertFalse(cluster.regions().bucketsEnabled());
    }

    @Test
    void doesNotFollowARedirectAndStaysWithTheNextStore() throws IOException {
        String elsewhere = store(3, responding(() -> TIKV)).info().statusAddress();
        store(2, responding(() -> TIKV));
        store(
                1,
                exchange -> {
                    exchange.getResponseHeaders()
                            .add("Location", "http://" + elsewhere + "/config");
                    exchange.sendResponseHeaders(302, -1);
                    exchange.close();
                });

        assertNotNull(tickAfter(0));
        assertEquals(RegionSizes.DEFAULT, cluster.regionSizes());
        assertNull(tickAfter(StoreConfigSync.RETRY_MILLIS));
        assertNull(tickAfter(StoreConfigSync.INTERVAL_MILLIS));

        assertEquals(List.of(1L, 2L, 2L), contacted);
    }

    @Test
    void contactsOnlyTikvStoresThatAreUpAndSendHeartbeats() throws IOException {
        HttpHandler tikv = responding(() -> TIKV);
        store(1, tikv);
        cluster.now(Store.DISCONNECTED_MILLIS + 1);
        store(2, HttpServer.create(), tikv, Map.of("engine", "tiflash"));
        Store leaving = store(3, tikv);
        leaving.info(leaving.info().withState(NodeState.REMOVING));
        Store restored = new Store(store(4, tikv).info());
        restored.restoreLastHeartbeat(cluster.now());
        cluster.stores().put(restored);

        sync.tick().join();

        assertEquals(List.of(), contacted);
    }

    @Test
    void abortsAnEndlessResponse() throws IOException {
        store(
                1,
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    while (testOver.getCount() > 0) {
                        exchange.getResponseBody().write(new byte[1 << 16]);
                    }
                });

        String failure = tickAfter(0).getMessage();

        assertTrue(failure.contains("larger than " + StoreConfigSync.RESPONSE_BYTES_MAX), failure);
    }

    @Test
    @Tag("slow")
    void abortsAResponseThatStallsAfterItsHeader() throws IOException {
        store(
                1,
                exchange -> {
                    exchange.sendResponseHeaders(200, 100);
                    exchange.getResponseBody().flush();
                });

        String failure = tickAfter(0).getMessage();

        assertTrue(failure.contains("timed out"), failure);
    }

    @Test
    void usesTlsWithTheCertificateOfTheNode(@TempDir Path directory) throws Exception {
        Certificates certificates = Certificates.issue();
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(
                new HttpsConfigurator(certificates.clientContext()) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters mutual = getSSLContext().getDefaultSSLParameters();
                        mutual.setNeedClientAuth(true);
                        parameters.setSSLParameters(mutual);
                    }
                });
        store(1, server, responding(() -> TIKV), Map.of());
        sync =
                new StoreConfigSync(
                        leader,
                        new StoreStatusClient(Optional.of(certificates.files(directory, true))));

        awaitSync();

        assertEquals(TIKV_SIZES, cluster.regionSizes());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "384MiB"    | "0KiB"
                    "256MiB"    | "-1MiB"
                    "256MiB"    | "8192PiB"
                    "384MiB"    | "2PiB"
                    "384MiB"    | "NaN"
                    "384MiB"    | 384
                    3840000     | -1
                    2560000     | 1e300
                    2560000     | 18446744073709551615
                    true        | "yes"
                    coprocessor | other
                    {"log"      | <html>
                    """)
    void anInvalidValueIsNeitherStoredNorApplied(String valid, String invalid) throws IOException {
        String config = TIKV.replace(valid, invalid);
        store(1, responding(() -> config));

        assertNotNull(tickAfter(0));
        assertEquals(0, leader.written);

        if (config.startsWith("{")) {
            leader.with(KeyPath.CONFIG, Bytes.utf8("{\"store\":" + config + "}"));
        }
        assertEquals(RegionSizes.DEFAULT, cluster.regionSizes());
    }

    @Test
    void emptyFieldsMeanDefaultsAndSmallSizesCountAsOneMib() {
        String json =
                "{\"coprocessor\":{\"region-max-size\":\"\","
                        + "\"region-split-size\":\"64KiB\",\"region-split-keys\":0}}";

        StoreConfig config = StoreConfigJson.parse(JsonTree.parse(Bytes.utf8(json)));

        assertEquals(new RegionSizes(144, 1, 1_440_000, 960_000), config.sizes());
    }

    @Test
    void raftKv2SwitchesTheStoreLimitAndAddsEvictSlowTrend() throws IOException {
        store(1, responding(() -> TIKV.replace("raft-kv", "raft-kv2")));

        awaitSync();

        assertEquals("v2", cluster.settings().text(Setting.STORE_LIMIT_VERSION));
        assertTrue(leader.scheduling.schedulers().names().contains("evict-slow-trend-scheduler"));
    }

    @ParameterizedTest
    @CsvSource({
        "tikv_1:20180, 10.0.0.1:20160, tikv_1:20180",
        "0.0.0.0:20180, tikv1:20160, tikv1:20180",
        "127.0.0.1:20180, [fd00::1]:20160, [fd00::1]:20180",
        "[::]:20180, 127.0.0.1:20160, 127.0.0.1:20180",
        "localhost:20180, mock://tikv, localhost:20180"
    })
    void aLocalStatusHostIsReplacedByTheHostOfTheStore(String status, String store, String used) {
        assertEquals(used, StatusAddress.of(status, store));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tikv", "tikv:1/other?", "user@tikv:1", "http://tikv:1", "tikv:1#"})
    void aStatusAddressIsOnlyAHostAndAPort(String status) {
        assertThrows(IllegalArgumentException.class, () -> StatusAddress.of(status, "tikv:20160"));
    }
}
