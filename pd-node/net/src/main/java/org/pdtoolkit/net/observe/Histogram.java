package org.pdtoolkit.net.observe;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * How often something took how long, or was how large.
 *
 * <p>Thread: any; who records never waits.
 */
public final class Histogram {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /** What 1 in the text is in the numbers recorded. */
    private final long unit;

    private final long[] bounds;
    private final LongAdder[] buckets;
    private final LongAdder total = new LongAdder();

    private Histogram(long unit, long... bounds) {
        this.unit = unit;
        this.bounds = bounds;
        buckets = new LongAdder[bounds.length + 1];
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = new LongAdder();
        }
    }

    /** Durations in nanoseconds, with the buckets of etcd's disk times: from 1 ms to 8 s. */
    public Histogram() {
        this(SECOND, doubled(MILLI, 14));
    }

    /**
     * Durations in nanoseconds.
     *
     * @param firstNanos the first of {@code count} bounds; each is twice the one before
     */
    public static Histogram ofDurations(long firstNanos, int count) {
        return new Histogram(SECOND, doubled(firstNanos, count));
    }

    /** Durations in milliseconds, with bounds in milliseconds. */
    public static Histogram ofMillis(long... bounds) {
        return new Histogram(1_000, bounds.clone());
    }

    /** Whole numbers: of {@code count} bounds each is twice the one before, from 1 on. */
    public static Histogram ofSizes(int count) {
        return new Histogram(1, doubled(1, count));
    }

    private static long[] doubled(long first, int count) {
        long[] bounds = new long[count];
        Arrays.setAll(bounds, i -> first << i);
        return bounds;
    }

    /** Adds one duration or size. */
    public void record(long value) {
        buckets[bucket(value)].increment();
        total.add(Math.max(0, value));
    }

    /** The first bucket whose bound is not below {@code value}. */
    private int bucket(long value) {
        int found = Arrays.binarySearch(bounds, value);
        return found >= 0 ? found : -found - 1;
    }

    /**
     * Writes the figures as {@code name} in the Prometheus text format.
     *
     * @param labels see {@link Labels}; may be empty
     */
    void scrape(String name, String labels, StringBuilder out) {
        String more = labels.isEmpty() ? "" : labels + ",";
        long count = 0;
        for (int i = 0; i < buckets.length; i++) {
            count += buckets[i].sum();
            String bound =
                    i < bounds.length ? MetricRegistry.number(bounds[i] / (double) unit) : "+Inf";
            MetricRegistry.line(out, name + "_bucket", more + "le=\"" + bound + '"', count);
        }
        MetricRegistry.line(out, name + "_sum", labels, total.sum() / (double) unit);
        MetricRegistry.line(out, name + "_count", labels, count);
    }
}
