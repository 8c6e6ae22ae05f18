package org.pdtoolkit.schedule.heat;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * The load on the key space during one period.
 *
 * @param since the inclusive start in Unix milliseconds
 * @param until the exclusive end in Unix milliseconds
 * @param ranges in key order
 */
public record HeatSample(long since, long until, List<HeatRange> ranges) {
    /** The number of ranges that a recorded or merged sample has at most. */
    public static final int RANGES_MAX = 128;

    /** More samples are merged in halves, because an {@link Overlay} takes quadratic time. */
    private static final int OVERLAY_SAMPLES_MAX = 32;

    public HeatSample {
        ranges = List.copyOf(ranges);
    }

    /** Builds a sample of at most {@link #RANGES_MAX} ranges from any number of them. */
    public static final class Builder {
        private final RangeMerger merger = new RangeMerger(RANGES_MAX);

        /** Adds the next range in key order; see {@link HeatRange}. */
        public void add(Bytes start, double regions, long write, long read, boolean complete) {
            merger.add(start, regions, write, read, complete ? 0 : RangeMerger.UNKNOWN);
        }

        public HeatSample build(long since, long until) {
            List<HeatRange> ranges = new ArrayList<>();
            for (RangeMerger.Range range : merger.finish()) {
                ranges.add(
                        new HeatRange(
                                range.start(),
                                range.regions(),
                                range.value(0),
                                range.value(1),
                                range.value(2) == 0));
            }
            return new HeatSample(since, until, ranges);
        }
    }

    /** Returns whether the load of every range is known. */
    public boolean complete() {
        return ranges.stream().allMatch(HeatRange::complete);
    }

    public boolean overlaps(long from, long to) {
        return since < to && from < until;
    }

    /**
     * Returns the ranges that overlap a span. The first one starts at the start of the span; it is
     * incomplete and has no regions if this sample does not cover that key.
     */
    public HeatSample slice(KeySpan span) {
        if (span.equals(KeySpan.ALL) && !ranges.isEmpty() && ranges.get(0).start().isEmpty()) {
            return this;
        }
        List<HeatRange> inside = new ArrayList<>();
        HeatRange first = new HeatRange(span.start(), 0, 0, 0, false);
        for (HeatRange range : ranges) {
            if (range.start().compareTo(span.start()) <= 0) {
                first = range;
            } else if (span.contains(range.start())) {
                inside.add(range);
            }
        }
        inside.add(
                0,
                new HeatRange(
                        span.start(),
                        first.regions(),
                        first.write(),
                        first.read(),
                        first.complete()));
        return new HeatSample(since, until, inside);
    }

    /**
     * Merges samples that start at the same key into one with their peak rates. A range is complete
     * only if it is complete in all of them.
     */
    public static HeatSample peak(List<HeatSample> samples) {
        if (samples.size() == 1) {
            return samples.get(0);
        }
        if (samples.size() > OVERLAY_SAMPLES_MAX) {
            int half = samples.size() / 2;
            return peak(
                    List.of(
                            peak(samples.subList(0, half)),
                            peak(samples.subList(half, samples.size()))));
        }
        Builder merged = new Builder();
        Overlay.each(
                samples,
                (start, regions, ranges) -> {
                    long write = 0;
                    long read = 0;
                    boolean complete = true;
                    for (HeatRange range : ranges) {
                        write = Math.max(write, range.write());
                        read = Math.max(read, range.read());
                        complete &= range.complete();
                    }
                    merged.add(start, regions, write, read, complete);
                });
        return merged.build(
                samples.stream().mapToLong(HeatSample::since).min().orElseThrow(),
                samples.stream().mapToLong(HeatSample::until).max().orElseThrow());
    }

    /**
     * Merges the consecutive samples that lie within the same step. It never merges across a period
     * without samples, or complete with incomplete samples, so those periods keep their limits.
     *
     * @param samples in time order
     */
    public static List<HeatSample> downsample(List<HeatSample> samples, long stepMillis) {
        List<HeatSample> result = new ArrayList<>();
        int from = 0;
        for (int i = 1; i <= samples.size(); i++) {
            if (i == samples.size() || !samples.get(i).continues(samples.get(i - 1), stepMillis)) {
                result.add(peak(samples.subList(from, i)));
                from = i;
            }
        }
        return result;
    }

    private boolean continues(HeatSample previous, long stepMillis) {
        return since == previous.until
                && (until - 1) / stepMillis == previous.since / stepMillis
                && complete() == previous.complete();
    }
}
