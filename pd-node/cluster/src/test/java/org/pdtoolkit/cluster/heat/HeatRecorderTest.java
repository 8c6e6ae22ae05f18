package org.pdtoolkit.cluster.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.cluster.history.MemoryHistory;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.KeySpan;

class HeatRecorderTest {
    private static final long MINUTE = 60_000;
    private static final long START = 1_700_000_400_000L;

    private final ScriptedScheduling cluster = new ScriptedScheduling(new ConfigRecords());
    private long now = START;
    private final MemoryHistory stored = new MemoryHistory(() -> now);
    private final HeatHistory history = new HeatHistory(stored);
    private final HeatRecorder recorder =
            new HeatRecorder(cluster, stored, () -> now, Runnable::run);

    @BeforeEach
    void useDefaults() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
    }

    private void runUntil(long second) {
        for (; now <= START + second * 1_000; now += HeatRecorder.TICK_MILLIS) {
            recorder.tick();
        }
    }

    private List<HeatSample> all() {
        return history.read(0, Long.MAX_VALUE, KeySpan.ALL, 1).samples();
    }

    private static List<String> periods(List<HeatSample> samples, long unit) {
        return samples.stream()
                .map(s -> (s.since() - START) / unit + "-" + (s.until() - START) / unit)
                .toList();
    }

    @Test
    void samplesCoverOnlyTheTimeAsARunningLeader() {
        runUntil(130);
        cluster.failure = new PlacementException(PlacementError.NOT_LEADER, "not leader");
        runUntil(199);
        cluster.failure = null;
        runUntil(240);
        // The process is paused for ten minutes.
        now += 10 * MINUTE;
        runUntil(850);
        assertEquals(List.of("0-60", "60-120", "200-240", "780-840"), periods(all(), 1_000));
    }

    @Test
    void aShorterHotRegionsWriteIntervalAlsoAppliesToSamples() {
        cluster.with(
                KeyPath.CONFIG,
                Bytes.utf8("{\"schedule\":{\"hot-regions-write-interval\":\"2s\"}}"));
        runUntil(5);
        assertEquals(List.of("0-2", "2-4"), periods(all(), 1_000));
    }

    private static HeatSample sample(int minute) {
        return new HeatSample(
                START + minute * MINUTE,
                START + (minute + 1) * MINUTE,
                List.of(
                        new HeatRange(Bytes.EMPTY, 5, 0, 1, true),
                        new HeatRange(Bytes.utf8("ka"), 1, minute, 2, true),
                        new HeatRange(Bytes.utf8("kb"), 7, 0, 3, true)));
    }

    @Test
    void olderSamplesAreMergedOnceAlsoAcrossRestartsAndKeepTheirPeak() {
        int minutes = HeatHistory.FINE_SAMPLES_MAX + 25;
        for (int minute = 0; minute < minutes; minute++) {
            history.append(sample(minute));
            // A new instance stands for a restart.
            new HeatHistory(stored).merge(START + (minute + 1) * MINUTE);
        }
        List<HeatSample> all = all();
        assertEquals(
                List.of("0-10", "10-20", "20-30", "30-31"), periods(all.subList(0, 4), MINUTE));
        assertEquals(sample(9).ranges(), all.get(0).ranges());
        assertEquals(sample(minutes - 1), all.getLast());
        int[] coarse = new int[1];
        stored.scan(HistoryStream.HEAT_COARSE, 0, Long.MAX_VALUE, (t, p, bytes) -> coarse[0]++);
        assertEquals(minutes / 10, coarse[0]);

        KeySpan keys = new KeySpan(Bytes.utf8("ka1"), Bytes.utf8("kb"));
        List<HeatSample> zoomed =
                history.read(START + 3 * MINUTE, START + 5 * MINUTE, keys, 1).samples();
        assertEquals(List.of("3-4", "4-5"), periods(zoomed, MINUTE));
        assertEquals(List.of(new HeatRange(keys.start(), 1, 4, 2, true)), zoomed.get(1).ranges());
    }

    @Test
    void aStepMergesSamplesOfEitherResolutionButNoneAcrossItsEnd() {
        int minutes = HeatHistory.FINE_SAMPLES_MAX + 45;
        for (int minute = 0; minute < minutes; minute++) {
            history.append(sample(minute));
        }
        history.merge(START + minutes * MINUTE);
        // START is at 20 minutes past the hour.
        List<HeatSample> hours =
                history.read(0, Long.MAX_VALUE, KeySpan.ALL, 60 * MINUTE).samples();
        assertEquals(List.of("0-40", "40-100"), periods(hours.subList(0, 2), MINUTE));
        assertEquals(sample(99).ranges(), hours.get(1).ranges());
        assertEquals(
                List.of("700-760", "760-765"), periods(hours.subList(12, hours.size()), MINUTE));

        List<HeatSample> quarters =
                history.read(0, Long.MAX_VALUE, KeySpan.ALL, 15 * MINUTE).samples();
        assertEquals(
                List.of("0-10", "10-20", "20-30", "30-40", "40-55", "55-70"),
                periods(quarters.subList(0, 6), MINUTE));
    }
}
