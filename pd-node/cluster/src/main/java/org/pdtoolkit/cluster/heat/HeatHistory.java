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
        Records fine = new Records(Integer.MAX_VALUE, mergedUntil, due);
        history.scan(HistoryStream.HEAT_FINE, mergedUntil + 1, due, fine);
        mergedUntil = due;
        for (HeatSample sample : fine.downsample(COARSE_MILLIS, KeySpan.ALL)) {
            history.append(HistoryStream.HEAT_COARSE, sample.until(), HeatCodec.encode(sample));
        }
    }

    /**
     * Returns the samples that overlap a period in Unix milliseconds, cut to a key range.
     *
     * @param stepMillis the samples within each such step are merged; 1 merges none
     */
    public Result read(long since, long until, KeySpan keys, long stepMillis) {
        // A record has the time at which its sample ends.
        long last = Math.min(until, Long.MAX_VALUE - 2 * COARSE_MILLIS) + 2 * COARSE_MILLIS;
        Records fine = new Records(FINE_SAMPLES_MAX, since, until);
        Coverage coverage = history.scan(HistoryStream.HEAT_FINE, since, last, fine);
        List<Coverage.Gap> gaps = new ArrayList<>(coverage.gaps());

        // Coarse samples give the same result with a tenth of the work if they fit the steps.
        long fineSince = stepMillis % COARSE_MILLIS == 0 ? until : Math.min(until, fine.since());
        Records all = new Records(Integer.MAX_VALUE, since, fineSince);
        if (fineSince > since) {
            gaps.addAll(history.scan(HistoryStream.HEAT_COARSE, since, last, all).gaps());
        }
        long coarseUntil = all.stored.isEmpty() ? since : all.stored.lastKey();
        List<HeatSample> samples = new ArrayList<>();
        long factor = 1 + all.stored.size() / COARSE_SAMPLES_MAX;
        if (factor > 1 && factor * COARSE_MILLIS > stepMillis) {
            samples.addAll(all.downsample(factor * COARSE_MILLIS, keys));
        }
        all.stored.putAll(fine.stored.tailMap(coarseUntil, false));
        samples.addAll(all.downsample(stepMillis, keys));
        gaps.sort(Comparator.comparingLong(Coverage.Gap::since));
        return new Result(samples, new Coverage(coverage.periods(), gaps));
    }

    /** Collects the newest samples that overlap a period, in their compact stored form. */
    private static final class Records implements History.Visitor {
        private final int limit;
        private final long from;
        private final long to;
        private final NavigableMap<Long, Bytes> stored = new TreeMap<>();

        Records(int limit, long from, long to) {
            this.limit = limit;
            this.from = from;
            this.to = to;
        }

        /** Returns the start of the oldest sample, or the maximum if there is none. */
        long since() {
            return stored.isEmpty()
                    ? Long.MAX_VALUE
                    : HeatCodec.since(
                            stored.firstKey(), stored.firstEntry().getValue().asByteBuffer());
        }

        @Override
        public boolean prefersNewest() {
            return true;
        }

        @Override
        public boolean canSkip(long since, long until) {
            return stored.size() == limit && until < stored.firstKey();
        }

        @Override
        public void visit(long timeMillis, long position, ByteBuffer payload) {
            if (timeMillis <= from || HeatCodec.since(timeMillis, payload.duplicate()) >= to) {
                return;
            }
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
