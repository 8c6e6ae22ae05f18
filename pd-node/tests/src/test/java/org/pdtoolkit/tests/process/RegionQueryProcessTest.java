package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Compares what {@code pdctl region} prints when a real member runs the query with what it prints
 * after its own scan. A relay hides the route, as pd-server and earlier releases lack it.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RegionQueryProcessTest {
    private static final String ROUTE = "/pd/api/v1/regions/query";
    private static final int STORES = 7;

    /** The stores above this one have no record, and so count as down. */
    private static final int REGISTERED = 5;

    private static final int REGIONS = 600;
    private static final int PER_TABLE = 150;
    private static final TestHttp HTTP = TestHttp.plain();
    private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

    private static final List<String> ORDERS = RegionMeasure.words();

    @TempDir static Path directory;
    private static LocalCluster cluster;
    private static String url;
    private static RequestHeader header;
    private static HttpServer relay;
    private static volatile boolean routeHidden;

    @BeforeAll
    static void start() throws IOException, InterruptedException, StatusException {
        Pdctl.assumePackaged();
        cluster = new HostedCluster(1, directory, List.of());
        cluster.start();
        cluster.awaitLeader(Await.LIMIT);
        url = cluster.clientUrls().get(0);
        header = RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId()).build();
        bootstrap();
        sendRegions(0, REGIONS);
        relay = HttpServer.create(Ports.address(), 0);
        relay.createContext("/", RegionQueryProcessTest::forward);
        relay.start();
    }

    @AfterAll
    static void stop() {
        if (relay != null) {
            relay.stop(0);
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Channel channel() {
        return cluster.endpoints().channel(url);
    }

    private static void bootstrap() {
        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(channel());
        Region first = Region.newBuilder().setId(100).addPeers(peer(100, 1)).build();
        pd.bootstrap(
                BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(store(1))
                        .setRegion(first)
                        .build());
        for (long id = 1; id <= REGISTERED; id++) {
            pd.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store(id)).build());
        }
        reportStores();
    }

    private static void reportStores() {
        for (long id = 1; id <= REGISTERED; id++) {
            StoreStats.Builder stats =
                    StoreStats.newBuilder()
                            .setStoreId(id)
                            .setCapacity(1L << 44)
                            .setAvailable(1L << 43);
            PDGrpc.newBlockingStub(channel())
                    .storeHeartbeat(
                            StoreHeartbeatRequest.newBuilder()
                                    .setHeader(header)
                                    .setStats(stats)
                                    .build());
        }
    }

    private static Store store(long id) {
        Store.Builder store =
                Store.newBuilder().setId(id).setAddress("mock://store-" + id).setVersion("8.5.0");
        store.addLabelsBuilder().setKey("zone").setValue("z" + id % 3);
        return store.build();
    }

    private static Peer peer(long region, long store) {
        return Peer.newBuilder().setId(region + store).setStoreId(store).build();
    }

    /** The regions after the first {@link #REGIONS} belong to the last table. */
    private static ByteString key(int position) {
        long table = 100 + Math.min(position, REGIONS) / PER_TABLE;
        Bytes row =
                Bytes.utf8("t")
                        .concat(Bytes.ofLong(Long.MIN_VALUE + table))
                        .concat(Bytes.utf8("_r"))
                        .concat(Bytes.ofLong(Long.MIN_VALUE + position));
        return ByteString.copyFrom(EncodedKey.encode(row).toArray());
    }

    private static void sendRegions(int from, int until)
            throws InterruptedException, StatusException {
        Random random = new Random(from);
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(channel()).regionHeartbeat();
        for (int position = from; position < until; position++) {
            stream.write(heartbeat(position, random));
        }
        Await.until(
                until + " regions",
                () ->
                        HTTP.get(url + "/pd/api/v1/regions/count")
                                .body()
                                .matches("(?s).*\\b" + until + "\\b.*"));
        stream.cancel("all regions are sent", null);
    }

    private static RegionHeartbeatRequest heartbeat(int position, Random random) {
        // Not in key order, because ids break ties.
        long id = 100 + 10 * (position * 7_919L % 100_003);
        List<Long> stores = new ArrayList<>(LongStream.rangeClosed(1, STORES).boxed().toList());
        do {
            Collections.shuffle(stores, random);
        } while (stores.get(0) > REGISTERED);
        RegionHeartbeatRequest.Builder heartbeat =
                RegionHeartbeatRequest.newBuilder()
                        .setHeader(header)
                        .setLeader(peer(id, stores.get(0)))
                        .setApproximateSize((1L + random.nextInt(40) * 10) << 20)
                        .setApproximateKeys(random.nextInt(5) * 100_000)
                        .setBytesWritten(random.nextInt(9) * 1_000)
                        .setBytesRead(random.nextInt(1_000_000))
                        .setCpuUsage(random.nextInt(3));
        Region.Builder region = heartbeat.getRegionBuilder().setId(id);
        region.setStartKey(key(position)).setEndKey(key(position + 1));
        region.getRegionEpochBuilder()
                .setVersion(2 + random.nextInt(9))
                .setConfVer(2 + random.nextInt(9));
        region.addPeers(heartbeat.getLeader());
        for (long store : stores.subList(1, 1 + random.nextInt(4))) {
            PeerRole role = random.nextInt(9) == 0 ? PeerRole.Learner : PeerRole.Voter;
            Peer peer = peer(id, store).toBuilder().setRole(role).build();
            region.addPeers(peer);
            if (random.nextInt(9) == 0) {
                heartbeat.addPendingPeers(peer);
            }
            if (random.nextInt(9) == 0) {
                heartbeat.addDownPeersBuilder().setPeer(peer).setDownSeconds(60);
            }
        }
        return heartbeat.build();
    }

    private static void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().toString();
            REQUESTS.add(path);
            HttpResponse<String> response =
                    HTTP.get(url + (routeHidden ? path.replace(ROUTE, ROUTE + "-hidden") : path));
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(response.statusCode(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static Pdctl.Output run(String flags, boolean hidden) {
        reportStores();
        routeHidden = hidden;
        REQUESTS.clear();
        Pdctl.Output output =
                Pdctl.inProcess(
                        Map.of("PD_ADDR", "http://127.0.0.1:" + relay.getAddress().getPort()),
                        "--tidb off region" + flags);
        assertEquals(0, output.exitCode(), flags + ": " + output.err());
        return output;
    }

    /** Returns the output, after it has checked that the server has done the work for it. */
    private static String assertBothAgree(String flags) {
        String scanned = run(flags, true).out();
        assertEquals(scanned, run(flags, false).out(), flags);
        assertTrue(REQUESTS.stream().anyMatch(path -> path.startsWith(ROUTE)), flags);
        assertFalse(REQUESTS.stream().anyMatch(path -> path.contains("regions/key")), flags);
        return scanned;
    }

    private static <T> T any(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @Test
    void theRouteAndTheScanAgreeOnAnyFilter() {
        Random random = new Random(1);
        int withRegions = 0;
        for (int round = 0; round < 120; round++) {
            List<String> filters =
                    new ArrayList<>(
                            List.of(
                                    " --store " + (1 + random.nextInt(STORES)) + ",2",
                                    " --not-store " + (1 + random.nextInt(STORES)),
                                    " --leader " + (1 + random.nextInt(REGISTERED)),
                                    " --voters '" + any(random, List.of("3", "!=3", "<3")) + "'",
                                    " --peers '"
                                            + any(
                                                    random,
                                                    List.of("3", "!=3", "<3", "<=2", ">2", ">=4"))
                                            + "'",
                                    " --min-size " + (1 + random.nextInt(200)) + "MiB",
                                    " --max-size " + (100 + random.nextInt(200)) + "MiB",
                                    " --check "
                                            + any(random, RegionFilter.CHECKS)
                                            + ","
                                            + any(random, RegionFilter.CHECKS)));
            Collections.shuffle(filters, random);
            String flags =
                    String.join("", filters.subList(0, 1 + random.nextInt(3)))
                            + any(random, List.of("", "", " --table t" + (100 + random.nextInt(4))))
                            + any(random, List.of("", " --sort " + any(random, ORDERS)))
                            + any(
                                    random,
                                    List.of("", " --limit 1", " --limit 17", " --limit 20000"));
            withRegions += assertBothAgree(flags).contains("start_key") ? 1 : 0;
        }
        assertTrue(withRegions > 80, "only " + withRegions + " lists had regions");
    }

    @Test
    void theyAgreeOnEachCheckAndEachOrder() {
        RegionFilter.CHECKS.forEach(check -> assertBothAgree(" --limit 50 --check " + check));
        ORDERS.forEach(order -> assertBothAgree(" --limit 50 --sort " + order));
        assertBothAgree(" --table t101 --limit 50 --sort keys");
    }

    /** Runs last, because its regions would make the other tests slow. */
    @Test
    @Order(Order.DEFAULT + 1)
    void theyAgreeOnMoreRegionsThanOneResponseHolds() throws InterruptedException, StatusException {
        sendRegions(REGIONS, REGIONS + 11_000);

        for (String flags :
                List.of("", " --sort read", " --limit 10241", " --sort read --limit 3")) {
            assertBothAgree(" --min-size 1MiB" + flags + " --jq '[.count, .regions[].id]'");
        }
        assertEquals(
                run(" --peers 1 --sort read --limit 3", true).err(),
                run(" --peers 1 --sort read --limit 3", false).err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sort=id",
                "limit=0",
                "limit=x",
                "peers=~3",
                "store=-1",
                "leader=1,",
                "check=down",
                "min_bytes=1MiB"
            })
    void anInvalidParameterIsRefused(String query) {
        assertEquals(400, HTTP.get(url + ROUTE + "?" + query).statusCode());
    }
}
