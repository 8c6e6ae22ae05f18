package org.pdtoolkit.cluster.heat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.Coverage;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Stores heat samples at two resolutions: as they were taken, and merged to ten minutes. The merged
 * ones outlast the others when the history reaches its size limit, and keep long queries small.
 *
 * <p>All methods except {@link #append} block on the disk. {@link #read} is thread-safe.
 */
public final class HeatHistory {
    static final long COARSE_MILLIS = 600_000;

    /** A query returns this many of its newest samples as they were taken: 12 h by default. */
    static final int FINE_SAMPLES_MAX = 720;

    /** A query with more coarse samples than this, about ten days, merges them further. */
    static final int COARSE_SAMPLES_MAX = 1_500;

    /** The time that a sample may take to reach the disk. */
    private static final long WRITE_DELAY_MILLIS = 30_000;

    /** The samples of a period in time order, and the gaps that may explain missing ones. */
    public record Result(List<HeatSample> samples, Coverage coverage) {}

    private final History history;

    /** The time up to which the samples have been merged, or -1 before the first {@link #merge}. */
    private long mergedUntil = -1;

    public HeatHistory(History history) {
        this.history = history;
    }

    void append(HeatSample sample) {
        history.append(HistoryStream.HEAT_FINE, sample.until(), HeatCodec.encode(sample));
    }

    /**
     * Writes the coarse samples that are due. It reads the fine ones back from the history, so that
     * a crash or a leader change loses none of them.
     */
    void merge(long now) {
        long due = (now - WRITE_DELAY_MILLIS) / COARSE_MILLIS * COARSE_MILLIS;
        if (mergedUntil < 0 || mergedUntil > due) {
            mergedUntil = 0;
            history.scan(
                    HistoryStream.HEAT_COARSE,
                    0,
                    due,
                    (time, position, payload) -> mergedUntil = Math.max(mergedUntil, time));
        }
        if (mergedUntil >= due) {
            return;
        }
        Records fine = new Records(Integer.MAX_VALUE);
        history.scan(HistoryStream.HEAT_FINE, mergedUntil + 1, due, fine);
        mergedUntil = due;
        for (HeatSample sample : fine.downsample(COARSE_MILLIS, KeySpan.ALL)) {
            history.append(HistoryStream.HEAT_COARSE, sample.until(), HeatCodec.encode(sample));
        }
    }

    /** Returns the samples that overlap a period in Unix milliseconds, cut to a key range. */
    public Result read(long since, long until, KeySpan keys) {
        // A record has the time at which its sample ends.
        long last = Math.min(until, Long.MAX_VALUE - 2 * COARSE_MILLIS) + 2 * COARSE_MILLIS;
        Records fine = new Records(FINE_SAMPLES_MAX);
        Coverage coverage =
                history.scan(
                        HistoryStream.HEAT_FINE,
                        since,
                        last,
                        (time, position, payload) -> {
                            if (HeatCodec.since(time, payload.duplicate()) < until) {
                                fine.visit(time, position, payload);
                            }
                        });
        List<HeatSample> newer = fine.downsample(1, keys);
        long fineSince = newer.isEmpty() ? until : Math.min(until, newer.get(0).since());

        List<HeatSample> samples = new ArrayList<>();
        List<Coverage.Gap> gaps = new ArrayList<>(coverage.gaps());
        if (fineSince > since) {
            Records coarse = new Records(Integer.MAX_VALUE);
            gaps.addAll(history.scan(HistoryStream.HEAT_COARSE, since, last, coarse).gaps());
            long factor = 1 + coarse.stored.size() / COARSE_SAMPLES_MAX;
            samples.addAll(coarse.downsample(factor * COARSE_MILLIS, keys));
            samples.removeIf(sample -> !sample.overlaps(since, fineSince));
        }
        long coarseUntil = samples.isEmpty() ? since : samples.get(samples.size() - 1).until();
        newer.stream().filter(sample -> sample.until() > coarseUntil).forEach(samples::add);
        gaps.sort(Comparator.comparingLong(Coverage.Gap::since));
        return new Result(samples, new Coverage(coverage.periods(), gaps));
    }

    /** Collects the newest records of a scan in their compact stored form. */
    private static final class Records implements History.Visitor {
        private final int limit;
        private final NavigableMap<Long, Bytes> stored = new TreeMap<>();

        Records(int limit) {
            this.limit = limit;
        }

        @Override
        public void visit(long timeMillis, long position, ByteBuffer payload) {
            byte[] bytes = new byte[payload.remaining()];
            payload.get(bytes);
            stored.put(timeMillis, Bytes.wrap(bytes));
            if (stored.size() > limit) {
                stored.pollFirstEntry();
            }
        }

        /** Decodes and merges one step at a time, and removes the records. */
        List<HeatSample> downsample(long stepMillis, KeySpan keys) {
            List<HeatSample> samples = new ArrayList<>();
            while (!stored.isEmpty()) {
                long stepEnd = ((stored.firstKey() - 1) / stepMillis + 1) * stepMillis;
                Map<Long, Bytes> step = stored.headMap(stepEnd, true);
                List<HeatSample> decoded =
                        step.entrySet().stream()
                                .map(e -> HeatCodec.decode(e.getKey(), e.getValue().asByteBuffer()))
                                .filter(Objects::nonNull)
                                .map(sample -> sample.slice(keys))
                                .toList();
                step.clear();
                samples.addAll(HeatSample.downsample(decoded, stepMillis));
            }
            return samples;
        }
    }
}
