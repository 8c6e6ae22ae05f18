package org.pdtoolkit.pdapi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.ReplicationState;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.region.HotEndpoints;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

/** Tests the reads that go through all hot peers or all regions, a part at a time. */
@Tag("slow")
class LargeListsTest {
    private static final int STORES = 14;
    private static final int REGIONS = 2_400;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster = new ScriptedScheduling(new ClusterReaders(() -> 0));
    private final RegionStatistics statistics = new RegionStatistics(cluster);
    private final Router router = new Router();

    @BeforeEach
    void heatAllRegions() {
        placement.bootstrapped = true;
        for (long id = 1; id <= STORES; id++) {
            cluster.scheduling
                    .cluster()
                    .stores()
                    .put(new Store(StoreInfo.of(id, "tikv" + id, Map.of())));
        }
        for (int minute = 0; minute < 4; minute++) {
            cluster.scheduling.cluster().now(cluster.scheduling.cluster().now() + 60_000);
            IntStream.range(0, REGIONS).forEach(number -> report(number, 3));
        }
        new HotEndpoints(placement, statistics, new GoTimes(() -> 0, () -> 0), Runnable::run)
                .addTo(router);
    }

    private static Bytes key(int number) {
        return number == 0 || number == REGIONS
                ? Bytes.EMPTY
                : Bytes.utf8("%05d".formatted(number));
    }

    private void report(int number, int replicas) {
        List<Peer> peers =
                IntStream.range(0, replicas)
                        .mapToObj(i ->
                                Peer.voter(10_000 + 3L * number + i, 1 + (number + i) % STORES))
                        .toList();
        long written = 60L * (10_000 + number);
        cluster.submitHeartbeat(
                Region.builder(1 + number)
                        .span(new KeySpan(key(number), key(number + 1)))
                        .peers(peers)
                        .leader(peers.get(0))
                        .flow(new RegionFlow(10, 1, written, 0, 0, 0, 0, 0, 60, 0, 0, 0))
                        .reported(true)
                        .build());
    }

    private HttpReply get(String query) {
        HttpCall call =
                new HttpCall(
                        "GET",
                        "/pd/api/v1/hotspot/regions/write" + query,
                        List.of(),
                        new byte[0],
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        return router.route(call, call.rawPath()).toCompletableFuture().join();
    }

    /** Takes a chunk only when the test asks for one. */
    private static final class Reader implements Flow.Subscriber<List<ByteBuffer>> {
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private Flow.Subscription chunks;

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            chunks = subscription;
        }

        @Override
        public void onNext(List<ByteBuffer> chunk) {
            chunk.forEach(buffer -> body.writeBytes(buffer.array()));
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            ended.complete(null);
        }
    }

    @Test
    void theHotListIsSentFourStoresAtATimeInTheFormatOfAWholeResponse() throws IOException {
        Reader reader = new Reader();
        get("").stream().orElseThrow().subscribe(reader);
        int chunks = 0;
        for (; !reader.ended.isDone(); chunks++) {
            reader.chunks.request(1);
        }

        assertEquals(2 * Math.ceilDiv(STORES, 4), chunks);
        ObjectMapper mapper = new ObjectMapper();
        JsonNode list = mapper.readTree(reader.body.toByteArray());
        assertEquals(3 * REGIONS, list.get("as_peer").findValues("region_id").size());
        assertEquals(REGIONS, list.get("as_leader").findValues("region_id").size());
        assertEquals(
                new String(
                        HttpResponses.tree(200, mapper.convertValue(list, Map.class)).body(),
                        StandardCharsets.UTF_8),
                reader.body.toString(StandardCharsets.UTF_8));
    }

    @Test
    void aListThatLosesItsLeaderEndsWithAnError() {
        Reader reader = new Reader();
        get("").stream().orElseThrow().subscribe(reader);
        reader.chunks.request(1);
        cluster.failure = new IllegalStateException("not leader");
        reader.chunks.request(1);

        assertTrue(reader.ended.isCompletedExceptionally());
    }

    @Test
    void hottestSelectsTheLeadersWithTheHighestRates() throws IOException {
        JsonNode list = new ObjectMapper().readTree(get("?hottest=3").body());

        assertEquals(List.of("2398", "2399", "2400"), list.findValuesAsText("region_id"));
        assertEquals(400, get("?hottest=0").status());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 999, 1_000, 2_399})
    void theReplicationStateCoversExactlyItsSpan(int lacking) {
        assertEquals(ReplicationState.REPLICATED, statistics.replicationState(KeySpan.ALL).join());
        report(lacking, 2);

        assertEquals(ReplicationState.INPROGRESS, statistics.replicationState(KeySpan.ALL).join());
        assertEquals(
                lacking < 1_000 ? ReplicationState.INPROGRESS : ReplicationState.REPLICATED,
                statistics.replicationState(new KeySpan(Bytes.EMPTY, key(1_000))).join());
    }
}
