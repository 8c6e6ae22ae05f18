package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.grpc.stub.BlockingClientCall;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.port.ClientMemory;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.server.GuardRows.Row;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;

/**
 * Sends every reading request of {@code api-guards.txt} to a cluster, and again when that has ten
 * times the regions. {@link ApiGuardsTest} checks that every endpoint has a row there.
 */
@Tag("slow")
class ReadCostTest {
    private static final int FEW = 2_000;
    private static final int MANY = 10 * FEW;

    /** Less than a list of the added regions takes. */
    private static final long GROWTH_BYTES_MAX = 4L * (MANY - FEW);

    /** The threads that also serve heartbeats and timestamps. */
    private static final Pattern URGENT = Pattern.compile("regions|cluster|client-port-\\d.*");

    /** Periodic work falls into some tries, so the cheapest one counts. */
    private static final int TRIES_MAX = 20;

    /** Parameters that select all regions. */
    private static final List<String> UNLIMITED =
            List.of(
                    "regions/key?limit=-1",
                    "regions/query?peers=9&check=no-quorum,empty-region",
                    "regions/store/1?distinct&also=2",
                    "regions/keyspace/id/0?limit=-1",
                    "stores/ok-to-stop?store_id=1",
                    "stats/region?use_hot");

    /** Their responses are single messages, which must fit {@link ClientMemory#SCANS}. */
    private static final Pattern BUDGETED = Pattern.compile(".*/(Batch)?ScanRegions");

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private record Cost(long urgentBytes, long responseBytes) {}

    @Test
    void noReadMakesUrgentThreadsOrAWholeResponseGrowWithTheRegions(@TempDir Path directory)
            throws Exception {
        List<Row> reads = new ArrayList<>(new GuardRows().rows);
        reads.removeIf(row -> !isRead(row) || BUDGETED.matcher(row.endpoint()).matches());
        UNLIMITED.forEach(path -> reads.add(new Row("", "", "GET /pd/api/v1/" + path, "")));
        try (EmbeddedCluster node = EmbeddedCluster.single(directory)) {
            long cluster =
                    node.rpc(channel ->
                                    PDGrpc.newBlockingStub(channel)
                                            .getMembers(GetMembersRequest.getDefaultInstance()))
                            .getHeader()
                            .getClusterId();
            URI url = URI.create(node.clientUrl("pd1"));
            try (ApiClient client =
                    new ApiClient(
                            new InetSocketAddress(url.getHost(), url.getPort()),
                            Optional.empty(),
                            Map.of(),
                            () -> Long.toUnsignedString(cluster))) {
                client.require(
                        "pdpb.PD/Bootstrap",
                        "store { id: 1 address: 'mock://1' version: '8.5.0' } region {"
                                + " id: 2 peers { id: 3 store_id: 1 } }");
                client.require(
                        "POST /pd/api/v1/config",
                        "{\"max-replicas\":1,\"patrol-region-interval\":\"1h\"}");
                report(node, cluster, FEW);
                assertSyncStartsWithRegions(client);
                // The first call of an endpoint adds its metrics.
                reads.forEach(row -> client.call(row.target(), row.request()));
                Map<Row, Cost> small = new LinkedHashMap<>();
                reads.forEach(row -> small.put(row, cost(client, row, 1, 0)));
                report(node, cluster, MANY);
                List<String> wrong = new ArrayList<>();
                small.forEach((row, before) -> {
                    long allowed = before.urgentBytes() + GROWTH_BYTES_MAX;
                    Cost after = cost(client, row, TRIES_MAX, allowed);
                    if (after.urgentBytes() > allowed
                            || after.responseBytes() > before.responseBytes() + GROWTH_BYTES_MAX) {
                        wrong.add(row.endpoint() + ": " + before + " became " + after);
                    }
                });
                assertEquals(List.of(), wrong);
                assertTrue(small.size() > 100, "only " + small.size() + " reads");
                assertScansNeedMemory(client);
            }
        }
    }

    /** Leaves out the calls that wait for an event, and those of etcd, which knows no regions. */
    private static boolean isRead(Row row) {
        String[] words = row.endpoint().split(" ");
        if (row.isRpc()) {
            return words[0].matches("pdpb.PD/(?!Watch).*")
                    && EndpointTable.ofRpc(words[0]).effect() == EndpointTable.Effect.READ;
        }
        return words[0].equals("GET");
    }

    /** Sizes are comparable only if the client gets the stream's first batch every time. */
    private static void assertSyncStartsWithRegions(ApiClient client) {
        for (int i = 0; i < TRIES_MAX; i++) {
            String first = client.require("pdpb.PD/SyncRegions", "").text();
            assertTrue(first.contains("regions {"), first);
        }
    }

    private static void assertScansNeedMemory(ApiClient client) {
        List<ClientMemory.Reservation> held = new ArrayList<>();
        do {
            held.add(ClientMemory.SCANS.account("a test").reservation());
        } while (held.getLast().add(100_000));
        try {
            for (String scan : List.of("ScanRegions ", "BatchScanRegions ranges {}")) {
                String[] call = scan.split(" ", 2);
                assertTrue(
                        client.call("pdpb.PD/" + call[0], call[1])
                                .text()
                                .startsWith("RESOURCE_EXHAUSTED no memory"),
                        scan);
                client.require("pdpb.PD/" + call[0], call[1] + " limit: 128");
            }
        } finally {
            held.forEach(ClientMemory.Reservation::close);
        }
        client.require("pdpb.PD/ScanRegions", "limit: 300");
    }

    /** Returns the cost of the cheapest try. Of a streamed response, only the start is read. */
    private Cost cost(ApiClient client, Row row, int tries, long enough) {
        long[] urgent =
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> URGENT.matcher(thread.getName()).matches())
                        .mapToLong(Thread::threadId)
                        .toArray();
        long least = Long.MAX_VALUE;
        long size = 0;
        for (int i = 0; i < tries && least > enough; i++) {
            long before = LongStream.of(threads.getThreadAllocatedBytes(urgent)).sum();
            size = client.call(row.target(), row.request()).text().length();
            least =
                    Math.min(
                            least,
                            LongStream.of(threads.getThreadAllocatedBytes(urgent)).sum() - before);
        }
        return new Cost(least, size);
    }

    /** Splits the keys into regions, and leaves a hole at the end. */
    private static void report(EmbeddedCluster node, long cluster, int count) throws Exception {
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                node.rpc(channel -> PDGrpc.newBlockingV2Stub(channel).regionHeartbeat());
        for (int i = 0; i < count; i++) {
            RegionHeartbeatRequest.Builder heartbeat =
                    RegionHeartbeatRequest.newBuilder()
                            .setApproximateSize(1 << 20)
                            .setApproximateKeys(960_000);
            heartbeat.getHeaderBuilder().setClusterId(cluster);
            heartbeat.getLeaderBuilder().setId(11 + 2L * i).setStoreId(1);
            heartbeat
                    .getRegionBuilder()
                    .setId(10 + 2L * i)
                    .addPeers(heartbeat.getLeader())
                    .setStartKey(key(i))
                    .setEndKey(key(i + 1))
                    .getRegionEpochBuilder()
                    .setVersion(2)
                    .setConfVer(2);
            stream.write(heartbeat.build());
        }
        Await.until(
                "all regions",
                () -> node.get("/pd/api/v1/regions/count").toString().contains("count=" + count));
    }

    private static ByteString key(int index) {
        return index == 0 ? ByteString.EMPTY : ByteString.copyFromUtf8("k%07d".formatted(index));
    }
}
