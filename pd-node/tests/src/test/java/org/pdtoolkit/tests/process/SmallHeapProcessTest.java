package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.RegionKeys;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;

/**
 * Regions that fill half of the heap come back from a full sync and from a restart, on real members
 * with both backends. {@code SmallHeapTest} has more seeds, and only the members' region code.
 */
@Tag("long")
class SmallHeapProcessTest {
    private static final int HEAP_MIB = 192;

    /** About the live heap of a member without regions, and that of a region without its keys. */
    private static final int EMPTY_MIB = 24;

    private static final int REGION_BYTES = 380;
    private static final int STORES = 3;
    private static final TestHttp HTTP = TestHttp.plain();

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"0, file", "1, file", "2, h2", "4, h2"})
    void regionsInHalfOfTheHeapComeBack(long seed, String storage)
            throws InterruptedException, StatusException {
        RegionKeys keys = RegionKeys.of(seed);
        int count = (int) (((HEAP_MIB / 2 - EMPTY_MIB) << 20) / (REGION_BYTES + keys.meanBytes()));
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of(storage, storage, storage), directory)
                                .jvmFlags(name ->
                                        List.of(
                                                "-XX:-UseSerialGC",
                                                "-XX:+UseG1GC",
                                                "-Xmx" + HEAP_MIB + "m")))) {
            NodeProcess late = cluster.node("pd3");
            cluster.node("pd1").start();
            cluster.node("pd2").start();
            String leader = cluster.awaitLeader();
            new ScriptedStores(cluster, STORES).reportRegions(heartbeats(keys, count), count);
            long keyBytes = metric(cluster, leader, "pd_region_cache_key_bytes");
            assertEquals(count * keys.meanBytes(), keyBytes, keyBytes / 10.0);
            cluster.node(leader).awaitOutput("heap is too small");

            late.start();
            awaitRegions(cluster, count, keyBytes);

            assertEquals(0, late.stop());
            late.start();
            awaitRegions(cluster, count, keyBytes);

            cluster.nodes().forEach(NodeProcess::kill);
            cluster.start();
            awaitRegions(cluster, count, keyBytes);

            // The stores report every region again, and the followers get their leaders.
            new ScriptedStores(cluster, STORES).reportRegions(heartbeats(keys, count), count);
            awaitRegions(cluster, count, keyBytes);
        }
    }

    /** Returns the heartbeats, not in key order, in a list that takes no heap. */
    private static List<RegionHeartbeatRequest> heartbeats(RegionKeys keys, int count) {
        return new AbstractList<>() {
            @Override
            public RegionHeartbeatRequest get(int index) {
                int number = (int) (index * 10_000_019L % count);
                long id = 1_000 + 4L * number;
                RegionHeartbeatRequest.Builder heartbeat = RegionHeartbeatRequest.newBuilder();
                Region.Builder region = heartbeat.getRegionBuilder().setId(id);
                region.setStartKey(ByteString.copyFrom(keys.start(number)));
                region.setEndKey(ByteString.copyFrom(keys.end(number)));
                region.getRegionEpochBuilder().setVersion(9).setConfVer(9);
                for (int store = 1; store <= STORES; store++) {
                    region.addPeers(ScriptedStores.peer(id, store));
                }
                return heartbeat.setLeader(region.getPeers(0)).setApproximateSize(1 << 26).build();
            }

            @Override
            public int size() {
                return count;
            }
        };
    }

    private static void awaitRegions(ProcessCluster cluster, int count, long keyBytes) {
        for (NodeProcess node : cluster.nodes()) {
            String url = cluster.clientUrl(node.name());
            node.awaitWhileAlive(
                    "the leader's regions on " + node.name(),
                    () ->
                            cluster.endpoints().members(url).isPresent()
                                    && HTTP.get(url + "/pd/api/v2/ready").statusCode() == 200
                                    && metric(cluster, node.name(), "pd_region_cache_regions")
                                            == count);
            assertEquals(keyBytes, metric(cluster, node.name(), "pd_region_cache_key_bytes"));
        }
        cluster.nodes().forEach(node -> assertTrue(node.isAlive(), node.name()));
    }

    private static long metric(ProcessCluster cluster, String member, String name) {
        return HTTP.get(cluster.clientUrl(member) + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .sum();
    }
}
