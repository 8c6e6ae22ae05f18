package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.http.access.AuditEndpoints;
import org.pdtoolkit.schedule.region.KeySpan;

/** Tests auditing against the real key-value store, held in memory. */
class AuditTest {
    private static final String CONFIG = "/pd/api/v1/config";

    @AutoClose private final AdapterTimer timer = new AdapterTimer();
    private final MemoryKv kv = new MemoryKv();
    private final AtomicLong nanos = new AtomicLong();
    private final AuditStore stored = new AuditStore(kv, kv::key, timer);
    private final AuditLog log = on(kv);
    private volatile boolean removed;
    private final Audit audit =
            new Audit(log, new TidbCallers(kv), "pd1", () -> 0, timer, 1_000, () -> removed);
    private final AtomicInteger reads = new AtomicInteger();
    private volatile CompletionStage<HttpReply> subject;

    private AuditLog on(ReplicatedKv store) {
        return new AuditLog(
                new AuditStore(store, kv::key, timer), new Retry(timer, 1, 10_000), nanos::get);
    }

    private void append(int count) {
        for (long i = 0; i < count; i++) {
            nanos.addAndGet(1_000_000_000);
            log.append(record(i)).join();
        }
    }

    private static AuditRecord record(long status) {
        AuditRecord.Request request =
                new AuditRecord.Request(
                        "t", "m", "u", "p", "", "", "c", "a", "v", "POST", "/x", "b");
        return new AuditRecord(
                request, status, "r", List.of(new AuditRecord.FieldChange("f", null, 1L)), "n");
    }

    /** Returns one field of all records, newest first, as the audit endpoint serves them. */
    private List<?> column(String name) {
        Router router = new Router();
        new AuditEndpoints(stored).addTo(router);
        String target = "/pd/api/v1/audit?limit=" + AuditStore.KEPT_MAX;
        HttpReply reply = router.internalGet(call("GET", ""), target).toCompletableFuture().join();
        return ((List<?>) JsonDiff.parsed(reply.body()))
                .stream().map(record -> ((Map<?, ?>) record).get(name)).toList();
    }

    private static HttpCall call(String method, String body) {
        return new HttpCall(
                method,
                CONFIG,
                List.of(),
                body.getBytes(StandardCharsets.UTF_8),
                new InetSocketAddress(0),
                new CompletableFuture<>());
    }

    private Bytes key(int number) {
        return kv.key("audit/log/%020d".formatted(number));
    }

    @Test
    void keepsTheLastRecordsAndReadsThemWithPagination() {
        append(AuditStore.KEPT_MAX + 300);
        assertEquals(Collections.nCopies(AuditStore.KEPT_MAX, true), column("intact"));
        assertNull(kv.get(key(200).toUtf8()));
        List<AuditStore.Entry> all = stored.read(Long.MAX_VALUE, AuditStore.KEPT_MAX).join();
        assertEquals(all.subList(all.size() - 2, all.size()), stored.read(303, 10).join());
        assertEquals(List.of(), stored.read(5, 10).join());
    }

    @Test
    void aRemovedMemberHoldsNoResponseForTheStore() {
        removed = true;
        assertTrue(audit.store(record(200).request(), 200, "removed", List.of(), "").isDone());
        removed = false;
        audit.store(record(404).request(), 404, "later", List.of(), "").join();
        append(1);
        assertEquals(List.of("r", "later"), column("result"));
    }

    @Test
    void aRecordHasTheStoredFormat() {
        append(1);
        assertEquals(
                """
                {"time":"t","member":"m","user":"u","program":"p","certificate":"c","address":"a",\
                "via":"v","method":"POST","target":"/x","body":"b","status":0,"result":"r",\
                "changes":[{"field":"f","before":null,"after":1}],"note":"n","missed":0,\
                "previous_hash":""}\
                """,
                kv.get(key(1).toUtf8()));
    }

    @Test
    void editedAndDeletedRecordsAreDetected() {
        append(5);
        kv.with(key(5).toUtf8(), kv.get(key(5).toUtf8()).replace("status\":4", "status\":9"));
        kv.delete(Op.Delete.of(key(3))).join();
        assertEquals(List.of(false, true, false, false, true), column("intact"));
    }

    @Test
    void aDamagedHeadIsDetectedAndOverwritesNothing() {
        append(2);
        kv.with(MemoryKv.ROOT + "audit/head", "written by another tool");
        kv.with(key(1).toUtf8() + "x", "so is this");
        append(1);
        assertEquals(List.of(true, false, true), column("intact"));
    }

    @Test
    void eachRecordCountsOnceWhenMembersCompeteAndResponsesAreLost() {
        SplittableRandom random = new SplittableRandom(1);
        InvocationHandler lossy =
                (proxy, method, arguments) -> {
                    Object answer = random.nextBoolean() ? method.invoke(kv, arguments) : null;
                    return answer != null && random.nextBoolean()
                            ? answer
                            : CompletableFuture.failedFuture(new KvException(KvError.TIMEOUT));
                };
        ReplicatedKv store =
                (ReplicatedKv)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ReplicatedKv.class},
                                lossy);
        List<AuditLog> members = List.of(on(store), on(store), on(store));
        IntStream.range(0, 60)
                .mapToObj(i -> members.get(i % 3).append(record(i)))
                .toList()
                .forEach(CompletableFuture::join);
        assertEquals(60, Set.copyOf(column("status")).size());
        assertEquals(Collections.nCopies(60, true), column("intact"));
    }

    @Test
    void aFloodIsCountedInsteadOfStored() {
        for (int i = 0; i < 1_007; i++) {
            log.append(record(200)).join();
        }
        append(1);
        assertEquals(1_001L, column("number").get(0));
        assertEquals(7L, column("missed").get(0));
    }

    private static CompletionStage<HttpReply> response(Object tree) {
        return CompletableFuture.completedFuture(HttpResponses.tree(200, tree));
    }

    private int post(String body, Supplier<CompletionStage<HttpReply>> change) {
        Router router =
                new Router()
                        .add(
                                "GET",
                                CONFIG,
                                (call, variables) -> {
                                    reads.incrementAndGet();
                                    return subject;
                                });
        HttpCall call = call("POST", body);
        return audit.around(router, call, ApiRoute.of("POST", CONFIG).orElseThrow(), change)
                .toCompletableFuture()
                .join()
                .status();
    }

    @Test
    void aHangingSubjectReadDoesNotBlockTheRequest() {
        subject = new CompletableFuture<>();
        assertEquals(200, post("", () -> response("done")));
        assertEquals(List.of("could not be compared"), column("note"));
    }

    @Test
    void aLargeSubjectIsNotReadAgainAndAgain() {
        subject = response("x".repeat(300_000));
        post("", () -> response("done"));
        post("", () -> response("done"));
        assertEquals(1, reads.get());
        assertEquals(Collections.nCopies(2, "too large to compare"), column("note"));
    }

    @Test
    void aRecordStaysSmallWhateverIsSent() {
        String large = "a" + Character.toString(0x1F600).repeat(10_000);
        subject = response(Map.of());
        post(large, () -> subject = response(Map.of("a", large)));
        assertEquals(List.of(large.substring(0, 1_023) + "..."), column("body"));
        assertEquals(List.of("more changed than is listed"), column("note"));
    }

    @Test
    void anEndpointThatThrowsIsRecorded() {
        subject = response(Map.of());
        assertThrows(
                CompletionException.class,
                () ->
                        post(
                                "",
                                () -> {
                                    throw new IllegalStateException("broken");
                                }));
        assertEquals(List.of("broken"), column("result"));
    }

    @Test
    void everySubjectIsAGetEndpoint() {
        for (ApiRoute route : ApiRoute.all()) {
            String path =
                    route.details()
                            .getOrDefault("changes", CONFIG)
                            .split("[ ?]")[0]
                            .replace("balance-range-scheduler", "{}");
            assertTrue(ApiRoute.of("GET", ApiRoute.expand(path, name -> "{}")).isPresent(), path);
        }
    }

    private static CompletionStage<HttpReply> summarized(ChangeSummary summary) {
        ChangeSummary.Source source = () -> summary;
        return response("done").thenApply(reply -> reply.withAttachment(source));
    }

    @Test
    void aSummaryIsStoredAndARequestWithoutEffectIsNot() {
        subject = response("x".repeat(300_000));
        assertEquals(200, post("", () -> summarized(ChangeSummary.NONE)));
        post("", () -> summarized(ChangeSummary.of(List.of("added a rule"), List.of(KeySpan.ALL))));
        assertEquals(List.of("added a rule"), column("summary"));
        assertEquals(List.of(List.of(Map.of("start_key", "", "end_key", ""))), column("ranges"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pd-http-client | 10.0.0.5        | 10.0.0.5:4000,10.0.0.5:4001
                    pd-http-client | 0:0:0:0:0:0:0:1 | [::1]:4000
                    pd-http-client | 10.0.0.6        | ''
                    pdctl          | 10.0.0.5        | ''
                    """)
    void aLiveTidbServerOnTheCallersHostIsFound(String program, String address, String servers) {
        for (String key :
                List.of(
                        "10.0.0.5:4000/ttl",
                        "10.0.0.5:4001/ttl",
                        "10.0.0.50:4000/ttl",
                        "10.0.0.6:4000/info",
                        "[::1]:4000/ttl")) {
            kv.with("/topology/tidb/" + key, "1");
        }
        AuditRecord.Request request =
                new AuditRecord.Request(
                        "t", "m", "", program, "", "", "", address, "", "POST", "/x", "");
        assertEquals(servers, new TidbCallers(kv).find(request).join());
    }
}
