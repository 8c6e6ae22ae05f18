package org.pdtoolkit.pdapi.http.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;

/** Tests the content and order of region lists. */
class RegionEndpointsTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final String REST =
            "\"cpu_usage\":0,\"written_bytes\":0,\"read_bytes\":0,\"written_keys\":0,"
                    + "\"read_keys\":0,\"approximate_size\":1,\"approximate_keys\":0,"
                    + "\"approximate_kv_size\":0,\"approximate_columnar_kv_size\":0";

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new KeyspaceRecords(() -> NOW));
    private final BackgroundPool readers = new BackgroundPool("pages", 1, 10);
    private final AdapterTimer timer = new AdapterTimer();
    private final Router router = new Router();
    private boolean known = true;

    @BeforeEach
    void open() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"keyspace\":{\"wait-region-split\":false}}"));
        KeyspaceDirectory keyspaces = new KeyspaceDirectory(cluster::records);
        new Keyspaces(cluster, keyspaces, () -> NOW, timer)
                .create(OptionalLong.of(1), "ks1", Map.of())
                .join();
        report(1, "", "6b", 1, PeerRole.VOTER, RegionDetails.NONE);
        report(
                2,
                "6b",
                "72",
                2,
                PeerRole.VOTER,
                new RegionDetails(7, List.of(key("6b"), key("72")), "SIMPLE_MAJORITY", 9));
        report(3, "72", "78", 2, PeerRole.LEARNER, RegionDetails.NONE);
        report(4, "78", "", 2, PeerRole.VOTER, RegionDetails.NONE);
        new RegionEndpoints(() -> known, cluster, keyspaces, readers).addTo(router);
    }

    @AfterEach
    void close() {
        readers.close();
        timer.close();
    }

    private static Bytes key(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    /** Sends a heartbeat for a region with peers on stores 1 and 2. */
    private void report(
            long id, String start, String end, long leads, PeerRole first, RegionDetails details) {
        List<Peer> peers =
                List.of(
                        new Peer(id * 10 + 1, 1, first, false),
                        new Peer(id * 10 + 2, 2, PeerRole.VOTER, false));
        cluster.submitHeartbeat(
                Region.builder(id)
                        .span(new KeySpan(key(start), key(end)))
                        .peers(peers)
                        .leader(peers.get((int) leads - 1))
                        .details(details)
                        .reported(true)
                        .build());
    }

    private String answer(String path) {
        HttpCall call =
                new HttpCall(
                        "GET",
                        "/pd/api/v1" + path,
                        List.of(),
                        new byte[0],
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        return reply.status() + " " + text(reply).strip();
    }

    private static String text(HttpReply reply) {
        if (reply.stream().isEmpty()) {
            return new String(reply.body(), StandardCharsets.UTF_8);
        }
        StringBuilder text = new StringBuilder();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        reply.stream()
                .get()
                .subscribe(
                        new Flow.Subscriber<>() {
                            private Flow.Subscription body;

                            @Override
                            public void onSubscribe(Flow.Subscription subscription) {
                                body = subscription;
                                body.request(1);
                            }

                            @Override
                            public void onNext(List<ByteBuffer> piece) {
                                piece.forEach(b -> text.append(StandardCharsets.UTF_8.decode(b)));
                                body.request(1);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                ended.completeExceptionally(failure);
                            }

                            @Override
                            public void onComplete() {
                                ended.complete(null);
                            }
                        });
        ended.join();
        return text.toString();
    }

    /** Returns the ids of the regions in a response. */
    private String ids(String path) {
        return Pattern.compile("\"id\":(\\d+),\"start_key\"")
                .matcher(answer(path))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void bucketsAndReplicationAreShownWhereTheyWereReported() {
        assertEquals(
                "200 {\"id\":2,\"start_key\":\"6B\",\"end_key\":\"72\","
                        + "\"epoch\":{\"conf_ver\":1,\"version\":1},"
                        + "\"peers\":[{\"role_name\":\"Voter\",\"id\":21,\"store_id\":1},"
                        + "{\"role_name\":\"Voter\",\"id\":22,\"store_id\":2}],"
                        + "\"leader\":{\"role_name\":\"Voter\",\"id\":22,\"store_id\":2},"
                        + REST
                        + ",\"buckets\":[\"6B\",\"72\"],\"bucket_version\":7,"
                        + "\"replication_status\":{\"state\":\"SIMPLE_MAJORITY\",\"state_id\":9}}",
                answer("/region/id/2"));
        String other = answer("/region/id/1");
        assertEquals(REST + "}", other.substring(other.indexOf("\"cpu_usage\"")));
    }

    @Test
    void aStoresRegionsBeginWithThoseThatItLeads() {
        assertEquals("1 2 4 3", ids("/regions/store/1"));
        assertEquals("2 3 4 1", ids("/regions/store/2"));
    }

    @Test
    void aKeyspaceListsItsRawAndTxnRegions() {
        assertEquals("3 4", ids("/regions/keyspace/id/1"));
        assertEquals("3", ids("/regions/keyspace/id/1?limit=1"));
        assertEquals(
                "400 \"[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist\"",
                answer("/regions/keyspace/id/5"));
    }

    @Test
    void aMemberThatDoesNotKnowTheRegionsSaysSo() {
        known = false;
        assertEquals(
                "500 \"[PD:cluster:ErrNotBootstrapped]TiKV cluster not bootstrapped, please start"
                        + " TiKV first\"",
                answer("/regions"));
    }
}
