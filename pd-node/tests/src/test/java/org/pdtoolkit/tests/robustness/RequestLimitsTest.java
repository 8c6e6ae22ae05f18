package org.pdtoolkit.tests.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.robustness.SmallHeaps.http;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;

/** Tests the limits in LIMITS.md on a leader, a follower and a proxy with heaps of 256 MiB. */
@Tag("long")
class RequestLimitsTest {
    private static final String RULES = "/pd/api/v1/config/rules";
    private static final String TINY_VALUES = "[" + "{},".repeat(1_500_000) + "{}]";

    @TempDir static Path directory;
    @AutoClose private static ProcessCluster cluster;
    private static NodeProcess proxy;
    private static String proxyUrl;

    @BeforeAll
    static void start() {
        cluster = SmallHeaps.start(2, directory, SmallHeaps.SLOW_ELECTIONS);
        proxyUrl = cluster.clientUrl("proxy");
        proxy = cluster.addProxy("proxy", "--proxy=readonly", "--endpoints=" + cluster.leaderUrl());
        proxy.start();
        Await.until("proxy", RequestLimitsTest::proxyForwards);
    }

    private static boolean proxyForwards() {
        try {
            return http(proxyUrl, "GET", "/version", "").status() == 200;
        } catch (UncheckedIOException notListening) {
            SmallHeaps.assertHealthy(proxy);
            return false;
        }
    }

    @AfterEach
    void everyProcessIsHealthy() {
        cluster.nodes().forEach(SmallHeaps::assertHealthy);
        SmallHeaps.assertHealthy(proxy);
    }

    private static List<String> allUrls() {
        return List.of(cluster.leaderUrl(), cluster.followerUrl(), proxyUrl);
    }

    @ParameterizedTest
    @ValueSource(strings = {RULES, "/pd/api/v2/keyspaces", "/v3/kv/txn"})
    void aBodyOfTinyValuesIsRefused(String path) {
        for (String url : allUrls()) {
            assertRefused(413, "1500002 values", http(url, "POST", path, TINY_VALUES));
        }
    }

    @Test
    void aClientThatSendsAnOversizedBodyInFullGetsTheReason() {
        assertRefused(
                413,
                "bytes. Split the request or raise -Xmx",
                http(cluster.leaderUrl(), "POST", RULES, " ".repeat(20 << 20)));
    }

    @Test
    void concurrentLargeBodiesShareTheHeap() throws Exception {
        // Each body is within the size limit and takes 50 MB once it is parsed.
        String body = "[" + "{\"a\":{}},".repeat(250_000) + "{}]" + " ".repeat(4 << 20);
        String url = cluster.leaderUrl();
        Set<Integer> statuses =
                concurrently(16, () -> http(url, "POST", "/pd/api/v1/config", body).status());
        assertTrue(
                statuses.contains(400) && Set.of(400, 429).containsAll(statuses),
                statuses::toString);
        assertEquals(400, http(url, "POST", "/pd/api/v1/config", body).status(), "budget leaked");
    }

    @ParameterizedTest
    @CsvSource({
        "/pd/api/v1/config, max-replicas",
        "/pd/api/v2/keyspaces/id, id",
        "/resource-manager/api/v1/config/group, priority",
        "/v3/kv/range, limit",
        "/v3/cluster/member/promote, ID"
    })
    void extremeLiteralsAreRefusedAtOnce(String path, String field) {
        for (String value :
                List.of(
                        "1e999999999",
                        "1e99999999",
                        "\"1e99999999\"",
                        "\"1e-99999999\"",
                        "1e99999999999",
                        "9".repeat(2_000_000),
                        "\"" + "9".repeat(2_000_000) + "\"",
                        "[".repeat(100_000))) {
            RawHttp.Response answer =
                    http(cluster.leaderUrl(), "POST", path, "{\"" + field + "\":" + value + "}");
            assertTrue(
                    answer.status() == 400
                            || answer.body().contains("ErrBindJSON")
                            || answer.body().contains("cannot unmarshal"),
                    () -> abbreviated(value) + ": " + abbreviated(answer.toString()));
        }
    }

    @Test
    void theLimitThatABodyExceedsIsNamed() {
        String url = cluster.leaderUrl();
        assertRefused(
                400,
                "nesting depth (65) exceeds the maximum allowed (64)",
                http(url, "POST", RULES, "[".repeat(99)));
        assertRefused(
                400,
                "allowed (1048576)",
                http(url, "POST", RULES, '"' + "a".repeat(2 << 20) + '"'));
        assertRefused(
                400,
                "more than 10000 requests",
                http(url, "POST", "/v3/watch", "{}".repeat(10_001)));
        String txn = "{\"compare\":[" + "{},".repeat(700_000) + "{}]}";
        assertRefused(400, "allowed (300000", http(url, "POST", "/v3/kv/txn", txn));
    }

    /**
     * Sends a 4 MB protobuf message of two-byte fields, each a tag and a zero length. Depending on
     * the RPC, each field decodes as an empty message, an empty key or an unknown field.
     */
    @ParameterizedTest
    @CsvSource({
        "etcdserverpb.KV/Txn, 2, identity",
        "etcdserverpb.KV/Txn, 2, gzip",
        "pdpb.PD/BatchScanRegions, 3, identity",
        "pdpb.PD/RegionHeartbeat, 4, identity",
        "pdpb.PD/Tso, 15, identity"
    })
    void aMessageOfTinyFieldsIsRefused(String method, int field, String encoding) {
        byte[] message = new byte[4_000_000];
        for (int i = 0; i < message.length; i += 2) {
            message[i] = (byte) (field << 3 | 2);
        }
        for (String url : allUrls()) {
            Status status = call(url, method, message, encoding);
            boolean readOnly = url.equals(proxyUrl) && method.endsWith("RegionHeartbeat");
            assertTrue(
                    readOnly || status.getCode() == Status.Code.RESOURCE_EXHAUSTED,
                    url + " " + status);
        }
    }

    @Test
    void aCompressedMessageCannotInflateWithoutBound() {
        Status status = call(cluster.leaderUrl(), "pdpb.PD/GetRegion", new byte[40 << 20], "gzip");
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, status.getCode());
    }

    @Test
    void concurrentLargeMessagesShareTheHeap() throws Exception {
        QueryRegionRequest.Builder query =
                QueryRegionRequest.newBuilder().setHeader(cluster.header());
        ByteString key = ByteString.copyFrom(new byte[40]);
        IntStream.range(0, 200_000).forEach(i -> query.addKeys(key));
        byte[] message = query.build().toByteArray();
        String url = cluster.leaderUrl();
        Callable<Status.Code> call =
                () -> call(url, "pdpb.PD/QueryRegion", message, "identity").getCode();
        Set<Status.Code> codes = concurrently(16, call);
        assertTrue(
                Set.of(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED).containsAll(codes),
                codes::toString);
        assertEquals(Status.Code.OK, call.call(), "budget leaked");
    }

    @Test
    void aMalformedMessageIsAnInvalidArgument() {
        Status status =
                call(cluster.leaderUrl(), "pdpb.PD/GetRegion", new byte[] {10, 9}, "identity");
        assertEquals(Status.Code.INVALID_ARGUMENT, status.getCode());
    }

    @Test
    void theLargestRequestsOfTidbPass() {
        String url = cluster.leaderUrl();
        assertAccepted(
                http(
                        url,
                        "POST",
                        "/pd/api/v1/config/placement-rule?partial=true",
                        TidbRequests.bundles(8_192)));
        String labels = "/pd/api/v1/config/region-label/rule";
        assertAccepted(http(url, "PATCH", labels + "s", TidbRequests.labelRules(8_192)));
        assertAccepted(
                http(cluster.followerUrl(), "POST", labels, TidbRequests.labelRule(0, 20_000)));
    }

    private static void assertAccepted(RawHttp.Response answer) {
        assertEquals(200, answer.status(), () -> abbreviated(answer.body()));
    }

    private static void assertRefused(int status, String reason, RawHttp.Response answer) {
        assertTrue(
                answer.status() == status && answer.body().contains(reason),
                () -> abbreviated(answer.toString()));
    }

    private static String abbreviated(String text) {
        return text.substring(0, Math.min(text.length(), 500));
    }

    private static Status call(String url, String method, byte[] message, String encoding) {
        CallOptions options =
                CallOptions.DEFAULT.withCompression(encoding).withDeadlineAfter(Await.LIMIT);
        return RawRpc.call(cluster.channel(url), method, options, new Metadata(), List.of(message))
                .end()
                .join();
    }

    private static <T> Set<T> concurrently(int clients, Callable<T> request) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            Set<T> results = new HashSet<>();
            for (Future<T> result : threads.invokeAll(Collections.nCopies(clients, request))) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /** A heap of 256 MiB admits 17 MiB, which shows that no fixed limit of 16 MiB applies. */
    @Test
    void theHeapDecidesHowLargeABodyMayBe() {
        String body = "[]" + " ".repeat((16 << 20) + 1_000);
        for (String url : List.of(cluster.leaderUrl(), cluster.followerUrl())) {
            assertEquals(200, http(url, "POST", RULES + "/batch", body).status());
        }
    }
}
