package org.pdtoolkit.cluster.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.storage.encryption.RecordCipher;

/**
 * Queries a week of samples, and prints its size and the time of the query. Each sample divides a
 * million regions at other keys, which is the worst case for merging.
 */
@Tag("long")
class FullHeatHistoryTest {
    private static final long MINUTE = 60_000;
    private static final int WEEK_MINUTES = 7 * 24 * 60;
    private static final long STEP = 180 * MINUTE;
    private static final int RANGE_REGIONS = 1_000_000 / HeatSample.RANGES_MAX;
    private static final long HOT = 30 << 20;

    private final ManualClock clock = new ManualClock();
    private final Random random = new Random(1);

    @Test
    void aWeekFitsTheDefaultSizeAndKeepsAHotRegionOfItsFirstMinute(@TempDir Path dataDir) {
        clock.jump(STEP - clock.wallMillis() % STEP);
        long start = clock.wallMillis();
        FileHistory files =
                new FileHistory(
                        dataDir,
                        RecordCipher.NONE,
                        new FileHistory.Limits(256 << 20, WEEK_MINUTES * MINUTE),
                        () -> 7,
                        clock);
        files.setRecording(true);
        files.start();
        try {
            HeatHistory history = new HeatHistory(files);
            HeatSample first = null;
            for (int minute = 0; minute < WEEK_MINUTES; minute++) {
                clock.pass(MINUTE);
                HeatSample sample = sample(minute == 0);
                first = minute == 0 ? sample : first;
                history.append(sample);
                history.merge(clock.wallMillis());
            }

            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            long nanos = System.nanoTime();
            long cpuNanos = threads.getCurrentThreadCpuTime();
            List<HeatSample> week =
                    history.read(start, clock.wallMillis(), KeySpan.ALL, STEP).samples();
            System.out.printf(
                    Locale.ROOT,
                    "query %,d ms, CPU %,d ms; fine %,d bytes, coarse %,d bytes%n",
                    (System.nanoTime() - nanos) / 1_000_000,
                    (threads.getCurrentThreadCpuTime() - cpuNanos) / 1_000_000,
                    files.stats().bytes(HistoryStream.HEAT_FINE),
                    files.stats().bytes(HistoryStream.HEAT_COARSE));

            assertEquals(WEEK_MINUTES * MINUTE / STEP, week.size());
            assertTrue(week.stream().allMatch(sample -> sample.until() - sample.since() == STEP));
            assertEquals(hotKeys(first), hotKeys(week.get(0)));
        } finally {
            files.stop();
        }
    }

    private static List<Bytes> hotKeys(HeatSample sample) {
        return sample.ranges().stream()
                .filter(range -> range.write() == HOT)
                .map(HeatRange::start)
                .toList();
    }

    private HeatSample sample(boolean hot) {
        List<HeatRange> ranges = new ArrayList<>();
        for (int i = 0; i < HeatSample.RANGES_MAX; i++) {
            Bytes key =
                    i == 0
                            ? Bytes.EMPTY
                            : rowKey(i * RANGE_REGIONS + random.nextInt(RANGE_REGIONS));
            long write = hot && i == 50 ? HOT : random.nextInt(300_000);
            ranges.add(new HeatRange(key, RANGE_REGIONS, write, random.nextInt(3_000_000), true));
        }
        return new HeatSample(clock.wallMillis() - MINUTE, clock.wallMillis(), ranges);
    }

    /** Returns the start key of a region, in tables of 2,000 regions. */
    private static Bytes rowKey(int region) {
        ByteBuffer key = ByteBuffer.allocate(19).put((byte) 't');
        key.putLong((region / 2_000) ^ Long.MIN_VALUE).put((byte) '_').put((byte) 'r');
        key.putLong((region % 2_000 * 960_013L) ^ Long.MIN_VALUE);
        return EncodedKey.encode(Bytes.wrap(key.array()));
    }
}
