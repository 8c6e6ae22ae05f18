package org.pdtoolkit.tests.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.placement.TimeSource;

/**
 * Fills a stopped member's history with a week of operators, more than the default size holds. A
 * running member would summarize them if they came this fast.
 *
 * <p>Arguments: the data directory, the cluster id, regions and stores.
 */
public final class HistoryFiller {
    private static final int EVENTS = 400_000;
    private static final int EVENTS_PER_FLUSH = 2_000;
    private static final long SIZE_BYTES = 256L << 20;
    private static final long WEEK_MILLIS = TimeUnit.DAYS.toMillis(7);

    private static final class Clock implements TimeSource {
        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    }

    private HistoryFiller() {}

    public static void main(String[] arguments) {
        long clusterId = Long.parseUnsignedLong(arguments[1]);
        int regions = Integer.parseInt(arguments[2]);
        int stores = Integer.parseInt(arguments[3]);
        FileHistory history =
                new FileHistory(
                        Path.of(arguments[0]),
                        new FileHistory.Limits(SIZE_BYTES, WEEK_MILLIS),
                        () -> clusterId,
                        new Clock());
        history.start();
        long start = System.currentTimeMillis() - WEEK_MILLIS;
        for (int i = 0; i < EVENTS; i++) {
            history.record(operator(start + WEEK_MILLIS * i / EVENTS, i % regions, 1 + i % stores));
            if (i % EVENTS_PER_FLUSH == 0) {
                // A scan writes the queue first.
                history.scan(HistoryStream.EVENTS, 0, 0, (time, position, payload) -> {});
            }
        }
        history.stop();
    }

    private static HistoryEvent operator(long timeMillis, int index, long store) {
        long id = RegionLoader.id(index);
        String step = "transfer leader from store " + store + " to store " + (store + 1);
        String brief = "transfer leader: store " + store + " to " + (store + 1);
        HistoryEvent.Range range =
                new HistoryEvent.Range(
                        id,
                        Bytes.wrap(RegionLoader.startKey(index).toByteArray()),
                        Bytes.wrap(RegionLoader.startKey(index + 1).toByteArray()));
        return new HistoryEvent(
                timeMillis,
                EventKind.OPERATOR,
                "region " + id + ": balance-leader {" + brief + "} started",
                List.of(id),
                List.of(store, store + 1),
                List.of(range),
                Map.of(
                        "creator", "balance-leader",
                        "kinds", "leader",
                        "status", "started",
                        "steps", step),
                0);
    }
}
