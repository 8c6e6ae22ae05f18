package org.pdtoolkit.schedule.hot;

import java.util.ArrayDeque;
import java.util.Deque;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.StoreReadStats;
import org.pdtoolkit.schedule.store.StoreStats;

/** The total read and write rates of a store. */
final class StoreRates {
    /** The store heartbeat interval, which applies to both reads and writes. */
    private static final int INTERVAL_SECONDS = 10;

    private static final long SAMPLE_MILLIS = 30_000;
    private static final int SAMPLES = 9;

    private final RecentRates reads = new RecentRates(INTERVAL_SECONDS);
    private final RecentRates writes = new RecentRates(INTERVAL_SECONDS);

    /** Samples of the total write rate of the store's regions, as reported by their leaders. */
    private final Deque<Loads> samples = new ArrayDeque<>(SAMPLES + 1);

    private long sampledAt = Long.MIN_VALUE;

    void add(StoreStats stats) {
        StoreReadStats read = stats.reads();
        long seconds = stats.intervalSeconds();
        double cpu = (double) read.cpuPercent() * seconds;
        reads.add(new Loads(stats.readBytes(), stats.readKeys(), read.queries(), cpu), seconds);
        long written = Math.max(0, stats.queries() - read.queries());
        writes.add(new Loads(stats.writtenBytes(), stats.writtenKeys(), written, 0), seconds);
    }

    void sample(StoreRegions regions, long now) {
        if (sampledAt == Long.MIN_VALUE || now - sampledAt >= SAMPLE_MILLIS) {
            sampledAt = now;
            samples.add(
                    new Loads(
                            regions.writtenBytesPerSecond(), regions.writtenKeysPerSecond(), 0, 0));
            if (samples.size() > SAMPLES) {
                samples.removeFirst();
            }
        }
    }

    Loads get(Traffic traffic) {
        return traffic == Traffic.READ ? reads.get() : writes.get();
    }

    /** Returns the median of the recent samples of the regions' write rate. */
    Loads writesOfRegions() {
        return RecentRates.median(samples);
    }
}
