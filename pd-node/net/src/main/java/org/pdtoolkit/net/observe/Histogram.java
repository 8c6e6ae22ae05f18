package org.pdtoolkit.net.observe;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * A Prometheus histogram of durations or sizes.
 *
 * <p>Thread-safe. Recording never blocks.
 */
public final class Histogram {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /**
     * Divisor that converts recorded values to the exported unit, such as nanoseconds to seconds.
     */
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

    /**
     * Creates a histogram of nanosecond durations with etcd's disk latency buckets, 1 ms to 8 s.
     */
    public Histogram() {
        this(SECOND, doubled(MILLI, 14));
    }

    /**
     * Returns a histogram of nanosecond durations with {@code count} exponential buckets.
     *
     * @param firstNanos the first upper bound; each further bound doubles
     */
    public static Histogram ofDurations(long firstNanos, int count) {
        return new Histogram(SECOND, doubled(firstNanos, count));
    }

    /** Returns a histogram whose values and bucket bounds are in milliseconds. */
    public static Histogram ofMillis(long... bounds) {
        return new Histogram(1_000, bounds.clone());
    }

    /** Returns a histogram of sizes with {@code count} buckets: 1, 2, 4 and so on. */
    public static Histogram ofSizes(int count) {
        return new Histogram(1, doubled(1, count));
    }

    /** Returns a histogram with the bounds 0, {@code step}, twice that and so on. */
    public static Histogram linear(long step, int count) {
        return new Histogram(1, LongStream.range(0, count).map(i -> i * step).toArray());
    }

    /** Returns a histogram with the bounds 1, {@code factor}, its square and so on. */
    public static Histogram exponential(long factor, int count) {
        return new Histogram(
                1, LongStream.iterate(1, bound -> bound * factor).limit(count).toArray());
    }

    private static long[] doubled(long first, int count) {
        long[] bounds = new long[count];
        Arrays.setAll(bounds, i -> first << i);
        return bounds;
    }

    /** Records one duration or size. */
    public void record(long value) {
        buckets[bucket(value)].increment();
        total.add(Math.max(0, value));
    }

    /** Returns the index of the first bucket whose upper bound is at least {@code value}. */
    private int bucket(long value) {
        int found = Arrays.binarySearch(bounds, value);
        return found >= 0 ? found : -found - 1;
    }

    /**
     * Writes the histogram as {@code name} in the Prometheus text format.
     *
     * @param labels formatted by {@link Labels}; may be empty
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
