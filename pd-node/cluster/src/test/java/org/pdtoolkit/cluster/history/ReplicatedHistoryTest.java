package org.pdtoolkit.cluster.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.keys.KeyPath;

class ReplicatedHistoryTest {
    private final MemoryKv kv = new MemoryKv();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final ReplicatedHistory pd1 = member(1, kv);
    private final ReplicatedHistory pd2 = member(2, kv);

    @BeforeEach
    void storeClusterId() {
        kv.put(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(7))).join();
    }

    private ReplicatedHistory member(long id, ReplicatedKv store) {
        return new ReplicatedHistory(
                new MemoryHistory(() -> 0), "pd" + id, id, store, tasks::add, () -> 7);
    }

    private void runWrites() {
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
    }

    private static HistoryEvent event(long time, EventKind kind, long store, String text) {
        return new HistoryEvent(
                time, kind, text, List.of(), List.of(store), List.of(), Map.of("change", "x"), 0);
    }

    private static HistoryEvent event(long time, long store) {
        return event(time, EventKind.STORE, store, "store " + store);
    }

    @Test
    void onlyRareEventsAreCopiedAndNothingWaitsForThat() {
        pd1.record(event(1, EventKind.OPERATOR, 1, "frequent"));
        pd1.record(event(2, EventKind.STORE, 1, "x".repeat(5_000)));
        pd1.record(event(3, 1));
        assertEquals(List.of(), pd2.replicated());
        runWrites();
        assertEquals(List.of(new ReplicatedEvent("pd1", event(3, 1))), pd2.replicated());
    }

    @Test
    void aFlappingStoreDisplacesOnlyItsOwnEvents() {
        pd1.record(event(0, 1));
        for (int time = 1; time <= 5_000; time++) {
            pd1.record(event(time, 2));
        }
        runWrites();
        List<ReplicatedEvent> kept = pd2.replicated();
        assertEquals(1 + ReplicatedHistory.LIMIT.perSubject(), kept.size());
        assertEquals(event(0, 1), kept.get(0).event());
        assertEquals(event(5_000, 2), kept.getLast().event());
    }

    @Test
    void theEventsWrittenFirstAreDeletedFirstWhateverTheClocksSay() {
        pd1.record(event(9_999_999, 0));
        runWrites();
        for (int store = 1; store <= ReplicatedHistory.LIMIT.total(); store++) {
            pd2.record(event(store, store));
        }
        runWrites();
        List<ReplicatedEvent> kept = pd1.replicated();
        assertEquals(ReplicatedHistory.LIMIT.total(), kept.size());
        assertTrue(kept.stream().allMatch(copy -> copy.member().equals("pd2")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedWriteIsRepeatedAndStoredOnce(boolean applied) {
        boolean[] failing = {true};
        ReplicatedKv flaky =
                (ReplicatedKv)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ReplicatedKv.class},
                                (proxy, method, arguments) -> {
                                    if (method.getName().equals("allowingRequestBytes")) {
                                        return proxy;
                                    }
                                    boolean write =
                                            method.getName().equals("txn")
                                                    && !((Op.Txn) arguments[0])
                                                            .compares()
                                                            .isEmpty();
                                    if (!write || !failing[0]) {
                                        return method.invoke(kv, arguments);
                                    }
                                    if (applied) {
                                        method.invoke(kv, arguments);
                                    }
                                    return CompletableFuture.failedFuture(
                                            new KvException(KvError.STOPPED));
                                });
        ReplicatedHistory pd3 = member(3, flaky);
        pd3.record(event(1, 1));
        runWrites();
        assertEquals(applied ? 1 : 0, pd2.replicated().size());
        failing[0] = false;
        pd3.flush();
        runWrites();
        assertEquals(List.of(new ReplicatedEvent("pd3", event(1, 1))), pd2.replicated());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "short", "12345678\177\0\0\0name", "12345678\0\0\0\0\177"})
    void aMalformedValueIsSkipped(String value) {
        kv.with(MemoryKv.ROOT + KeyPath.EVENTS + "foreign", value);
        pd1.record(event(1, 1));
        runWrites();
        assertEquals(1, pd2.replicated().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesHaveEachEventOnceWithItsMember(boolean newestFirst) {
        for (int store = 1; store <= 9; store++) {
            (store % 2 == 0 ? pd2 : pd1).record(event(store / 3, store));
        }
        runWrites();
        List<String> found = new ArrayList<>();
        EventQuery.Cursor after = null;
        do {
            EventQuery.Page page =
                    new EventQuery(0, 2, EventFilter.ALL, newestFirst, 2, after)
                            .run(pd2, pd2.replicated());
            for (int i = 0; i < page.events().size(); i++) {
                found.add(page.events().get(i).storeIds().get(0) + page.recorders().get(i));
            }
            after = page.next();
        } while (after != null);
        assertEquals(
                List.of("1pd1", "2", "3pd1", "4", "5pd1", "6", "7pd1", "8"),
                found.stream().sorted().toList());
    }
}
