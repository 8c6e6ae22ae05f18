package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.process.ScriptedStores.peer;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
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
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;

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

    private static final List<String> ORDERS = RegionMeasure.words();

    @TempDir static Path directory;
    private static ProcessCluster cluster;
    private static String url;
    private static ScriptedStores scripted;
    private static RewritingRelay relay;

    @BeforeAll
    static void start() throws IOException, InterruptedException, StatusException {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).hosted());
        cluster.start();

        url = cluster.clientUrls().get(0);
        scripted = new ScriptedStores(cluster, REGISTERED);
        sendRegions(0, REGIONS);
        relay = new RewritingRelay(url);
    }

    @AfterAll
    static void stop() {
        if (relay != null) {
            relay.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** The regions after the first {@link #REGIONS} belong to the last table. */
    private static ByteString key(int position) {
        long table = 100 + Math.min(position, REGIONS) / PER_TABLE;
        return ScriptedStores.rowKey(table, position);
    }

    private static void sendRegions(int from, int until)
            throws InterruptedException, StatusException {
        Random random = new Random(from);
        scripted.reportRegions(
                IntStream.range(from, until)
                        .mapToObj(position -> heartbeat(position, random))
                        .toList(),
                until);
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

    private static Pdctl.Output run(String flags, boolean hidden) {
        scripted.reportStores(REGISTERED);
        relay.reset();
        relay.hide(hidden ? List.of(ROUTE) : List.of());
        Pdctl.Output output =
                Pdctl.inProcess(Map.of("PD_ADDR", relay.url()), "--tidb off region" + flags);
        assertEquals(0, output.exitCode(), flags + ": " + output.err());
        return output;
    }

    /** Returns the output, after it has checked that the server has done the work for it. */
    private static String assertBothAgree(String flags) {
        String scanned = run(flags, true).out();
        assertEquals(scanned, run(flags, false).out(), flags);
        assertTrue(relay.requests().stream().anyMatch(path -> path.startsWith(ROUTE)), flags);
        assertFalse(
                relay.requests().stream()
                        .anyMatch(path -> path.matches(".*regions/key.*&limit=(?!256$).*")),
                flags);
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
