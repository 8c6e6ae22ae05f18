package org.pdtoolkit.cluster.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.storage.encryption.RecordCipher;

class EventQueryTest {
    @TempDir Path dataDir;
    private FileHistory history;

    @BeforeEach
    void open() {
        FileHistory.Limits limits = new FileHistory.Limits(16 << 20, 1_000);
        history =
                new FileHistory(
                        dataDir,
                        RecordCipher.NONE,
                        limits,
                        () -> 1,
                        new ManualClock(),
                        () -> 1L << 40);
    }

    private HistoryEvent record(long time, EventKind kind, String text) {
        HistoryEvent event =
                new HistoryEvent(time, kind, text, List.of(), List.of(), List.of(), Map.of(), 0);
        history.record(event);
        return event;
    }

    private static HistoryEvent.Range range(long region, String start, String end) {
        return new HistoryEvent.Range(region, Bytes.utf8(start), Bytes.utf8(end));
    }

    private List<HistoryEvent> readAll(EventFilter filter, boolean newestFirst, int limit) {
        List<HistoryEvent> all = new ArrayList<>();
        EventQuery.Cursor after = null;
        do {
            EventQuery.Page page =
                    new EventQuery(10, 190, filter, newestFirst, limit, after).run(history);
            assertTrue(page.events().size() <= limit);
            all.addAll(page.events());
            after = page.next() == null ? null : EventQuery.Cursor.parse(page.next().format());
        } while (after != null);
        return all;
    }

    @Test
    void pagesHoldEachEventOnceInTimeOrderDespiteTiesAndClockJumps() {
        Random random = new Random(1);
        List<HistoryEvent> expected = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            EventKind kind = random.nextBoolean() ? EventKind.STORE : EventKind.SPLIT;
            expected.add(record(i % 200 / 3 * 3, kind, i + " ".repeat(4_000)));
        }
        expected.removeIf(event -> event.timeMillis() < 10 || event.timeMillis() > 190);
        expected.sort(
                Comparator.comparingLong(HistoryEvent::timeMillis)
                        .thenComparing(HistoryEvent::kind));
        for (int limit : List.of(7, expected.size(), 1_000)) {
            assertEquals(expected, readAll(EventFilter.ALL, false, limit));
        }
        Collections.reverse(expected);
        assertEquals(expected, readAll(EventFilter.ALL, true, 7));
    }

    @Test
    void largeEventsEndAPageEarly() {
        for (int i = 0; i < 25; i++) {
            record(10 + i, EventKind.SPLIT, "x".repeat(200_000));
            history.flush();
        }
        assertNotNull(new EventQuery(0, 99, EventFilter.ALL, false, 99, null).run(history).next());
        assertEquals(25, readAll(EventFilter.ALL, false, 99).size());
    }

    @Test
    void filtersCombineAndASummaryMatchesEveryRegionStoreAndKey() {
        HistoryEvent split =
                new HistoryEvent(
                        20,
                        EventKind.SPLIT,
                        "région split",
                        List.of(2L, -1L),
                        List.of(1L),
                        List.of(range(2, "b", "d"), range(-1, "x", "")),
                        Map.of("name", "value"),
                        0);
        HistoryEvent summary =
                new HistoryEvent(
                        30, EventKind.MERGE, "", List.of(), List.of(), List.of(), Map.of(), 9);
        history.record(split);
        history.record(summary);
        HistoryEvent store = record(40, EventKind.STORE, "");
        List<HistoryEvent> both = List.of(split, summary);
        List<HistoryEvent> onlySummary = List.of(summary);
        assertEquals(both, find(Set.of(), Set.of(-1L, 5L), Set.of(1L), null));
        assertEquals(onlySummary, find(Set.of(), Set.of(2L), Set.of(2L), null));
        assertEquals(onlySummary, find(Set.of(), Set.of(1L), Set.of(), null));
        assertEquals(both, find(Set.of(), Set.of(), Set.of(), range(0, "a", "c")));
        assertEquals(both, find(Set.of(), Set.of(), Set.of(), range(0, "z", "")));
        assertEquals(onlySummary, find(Set.of(), Set.of(), Set.of(), range(0, "d", "x")));
        assertEquals(List.of(store), find(Set.of(EventKind.STORE), Set.of(), Set.of(), null));
        assertEquals(List.of(split), find(Set.of(EventKind.SPLIT), Set.of(), Set.of(), null));
    }

    private List<HistoryEvent> find(
            Set<EventKind> kinds, Set<Long> regions, Set<Long> stores, HistoryEvent.Range keys) {
        return readAll(new EventFilter(kinds, regions, stores, keys), false, 1);
    }
}
