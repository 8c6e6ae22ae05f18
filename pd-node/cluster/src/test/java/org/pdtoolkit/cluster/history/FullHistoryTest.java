package org.pdtoolkit.cluster.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.storage.encryption.RecordCipher;

/** Queries a week of operators that overflows its share, and prints the time of each query. */
@Tag("long")
class FullHistoryTest {
    private static final long WEEK = 7 * 86_400_000L;
    private static final long SIZE = Long.getLong("history.mib", 256) << 20;
    private static final long REGIONS = 100_000;

    private final ManualClock clock = new ManualClock();

    @TempDir Path dataDir;

    private FileHistory open() {
        return new FileHistory(
                dataDir,
                RecordCipher.NONE,
                new FileHistory.Limits(SIZE, WEEK),
                () -> 7,
                clock,
                () -> Long.MAX_VALUE);
    }

    @Test
    void everyQueryFindsItsEventsInAFullHistory() {
        FileHistory written = open();
        written.setRecording(true);
        long count = HistoryStream.REGION_EVENTS.share(SIZE) / 250;
        for (long i = 0; i < count; i++) {
            clock.pass(WEEK / count);
            written.record(operator(clock.wallMillis(), i % REGIONS));
            if (i % 1_000 == 0) {
                written.flush();
            }
        }
        written.close();

        FileHistory history = open();
        long bytes = timed("open, bytes", () -> openedBytes(history));
        assertTrue(bytes > HistoryStream.REGION_EVENTS.share(SIZE) * 0.9);
        assertTrue(bytes <= HistoryStream.REGION_EVENTS.share(SIZE));
        long last = (count - 1) % REGIONS;
        EventFilter region = new EventFilter(Set.of(), Set.of(last), Set.of(), null);
        HistoryEvent.Range range = new HistoryEvent.Range(0, key(last), key(last + 1));
        EventFilter keys = new EventFilter(Set.of(), Set.of(), Set.of(), range);
        long found = timed("one region", () -> read(history, region));
        assertTrue(found > 0);
        assertEquals(found, timed("one key range", () -> read(history, keys)));
        EventQuery newest = new EventQuery(0, Long.MAX_VALUE, EventFilter.ALL, true, 1_000, null);
        assertEquals(1_000, timed("newest page", () -> newest.run(history).events().size()));
        long[] stored = {0};
        history.scan(
                HistoryStream.REGION_EVENTS, 0, Long.MAX_VALUE, (time, at, event) -> stored[0]++);
        assertEquals(stored[0], timed("all pages", () -> read(history, EventFilter.ALL)));
    }

    private static long openedBytes(FileHistory history) {
        history.flush();
        return history.stats().bytes(HistoryStream.REGION_EVENTS);
    }

    private static long read(History history, EventFilter filter) {
        long events = 0;
        EventQuery.Cursor after = null;
        do {
            EventQuery.Page page =
                    new EventQuery(0, Long.MAX_VALUE, filter, false, 10_000, after).run(history);
            events += page.events().size();
            after = page.next();
        } while (after != null);
        return events;
    }

    private static long timed(String name, LongSupplier query) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = System.nanoTime();
        long cpuStart = threads.getCurrentThreadCpuTime();
        long result = query.getAsLong();
        long millis = (System.nanoTime() - start) / 1_000_000;
        long cpu = (threads.getCurrentThreadCpuTime() - cpuStart) / 1_000_000;
        System.out.printf(
                Locale.ROOT, "%-14s %,13d %,7d ms, CPU %,7d ms%n", name, result, millis, cpu);
        return result;
    }

    private static HistoryEvent operator(long timeMillis, long region) {
        return new HistoryEvent(
                timeMillis,
                EventKind.OPERATOR,
                "region " + region + ": balance-region {mv peer: store [1] to [4]} started",
                List.of(region),
                List.of(1L, 4L),
                List.of(new HistoryEvent.Range(region, key(region), key(region + 1))),
                Map.of(
                        "creator", "balance-region",
                        "status", "started",
                        "kinds", "region",
                        "steps",
                                "add learner peer 2000001 on store 4; promote learner peer 2000001"
                                        + " on store 4 to voter; remove peer on store 1"),
                0);
    }

    /** Returns a key of the length of TiDB's encoded row keys. */
    private static Bytes key(long region) {
        return Bytes.wrap(ByteBuffer.allocate(27).putLong(19, region).array());
    }
}
