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
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.Retry;

/** The audit on the real store in memory. */
@Timeout(60)
class AuditTest {
    private static final String CONFIG = "/pd/api/v1/config";

    @AutoClose private final AdapterTimer timer = new AdapterTimer();
    private final MemoryKv kv = new MemoryKv();
    private final AtomicLong nanos = new AtomicLong();
    private final AuditLog log = on(kv);
    private final Audit audit = new Audit(log, "pd1", () -> 0, timer);
    private final AtomicInteger reads = new AtomicInteger();
    private volatile CompletionStage<HttpReply> subject;

    private AuditLog on(ReplicatedKv store) {
        return new AuditLog(store, kv::key, new Retry(timer, 1, 10_000), nanos::get);
    }

    private void append(int count) {
        for (long i = 0; i < count; i++) {
            nanos.addAndGet(1_000_000_000);
            log.append(Map.of("status", i)).join();
        }
    }

    private List<?> column(String name) {
        return log.read(Long.MAX_VALUE, AuditLog.KEPT_MAX).join().stream()
                .map(record -> ((Map<?, ?>) record).get(name))
                .toList();
    }

    private Bytes key(int number) {
        return kv.key("audit/log/%020d".formatted(number));
    }

    @Test
    void keepsTheLastRecordsAndReadsThemPageByPage() {
        append(AuditLog.KEPT_MAX + 300);
        assertEquals(Collections.nCopies(AuditLog.KEPT_MAX, true), column("intact"));
        assertNull(kv.get(key(200).toUtf8()));
        List<Object> all = log.read(Long.MAX_VALUE, AuditLog.KEPT_MAX).join();
        assertEquals(all.subList(all.size() - 2, all.size()), log.read(303, 10).join());
        assertEquals(List.of(), log.read(5, 10).join());
    }

    @Test
    void editedAndDeletedRecordsShow() {
        append(5);
        kv.with(key(5).toUtf8(), kv.get(key(5).toUtf8()).replace("status\":4", "status\":9"));
        kv.delete(Op.Delete.of(key(3))).join();
        assertEquals(List.of(false, true, false, false, true), column("intact"));
    }

    @Test
    void aDamagedHeadShowsAndOverwritesNothing() {
        append(2);
        kv.with(MemoryKv.ROOT + "audit/head", "written by another tool");
        kv.with(key(1).toUtf8() + "x", "so is this");
        append(1);
        assertEquals(List.of(true, false, true), column("intact"));
    }

    @Test
    void eachRecordCountsOnceWhenMembersCompeteAndAnswersAreLost() {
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
                .mapToObj(i -> members.get(i % 3).append(Map.of("status", i)))
                .toList()
                .forEach(CompletableFuture::join);
        assertEquals(60, Set.copyOf(column("status")).size());
        assertEquals(Collections.nCopies(60, true), column("intact"));
    }

    @Test
    void aFloodIsCountedInsteadOfStored() {
        for (int i = 0; i < 1_007; i++) {
            log.append(Map.of()).join();
        }
        append(1);
        assertEquals(1_001L, column("number").get(0));
        assertEquals(7L, column("missed").get(0));
    }

    private static CompletionStage<HttpReply> page(Object tree) {
        return CompletableFuture.completedFuture(Replies.tree(200, tree));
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
        HttpCall call =
                new HttpCall(
                        "POST",
                        CONFIG,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        return audit.around(router, call, ApiRoute.of("POST", CONFIG).orElseThrow(), change)
                .toCompletableFuture()
                .join()
                .status();
    }

    @Test
    void aSubjectThatHangsDoesNotStopTheChange() {
        subject = new CompletableFuture<>();
        assertEquals(200, post("", () -> page("done")));
        assertEquals(List.of("could not be compared"), column("note"));
    }

    @Test
    void aLargeSubjectIsNotReadAgainAndAgain() {
        subject = page("x".repeat(300_000));
        post("", () -> page("done"));
        post("", () -> page("done"));
        assertEquals(1, reads.get());
        assertEquals(Collections.nCopies(2, "too large to compare"), column("note"));
    }

    @Test
    void aRecordStaysSmallWhateverIsSent() {
        String large = "a" + Character.toString(0x1F600).repeat(10_000);
        subject = page(Map.of());
        post(large, () -> subject = page(Map.of("a", large)));
        assertEquals(List.of(large.substring(0, 1_023) + "..."), column("body"));
        assertEquals(List.of("more changed than is listed"), column("note"));
    }

    @Test
    void aPageThatThrowsIsRecorded() {
        subject = page(Map.of());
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
    void everySubjectIsAPage() {
        for (ApiRoute route : ApiRoute.all()) {
            String path =
                    route.details()
                            .getOrDefault("changes", CONFIG)
                            .split("[ ?]")[0]
                            .replace("balance-range-scheduler", "{}");
            assertTrue(ApiRoute.of("GET", ApiRoute.filled(path, name -> "{}")).isPresent(), path);
        }
    }
}
