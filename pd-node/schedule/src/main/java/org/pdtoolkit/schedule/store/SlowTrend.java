package org.pdtoolkit.schedule.store;

/**
 * The performance trend that a store reports. All values are 0 if it reports none.
 *
 * @param cause the disk and network latency
 * @param causeRate positive if the latency is rising
 * @param result the throughput
 * @param resultRate negative if the throughput is falling
 */
public record SlowTrend(double cause, double causeRate, double result, double resultRate) {
    public static final SlowTrend NONE = new SlowTrend(0, 0, 0, 0);

    /** Values with a smaller magnitude count as 0. */
    private static final double LEAST = 1e-9;

    public boolean latencyRising() {
        return causeRate > LEAST;
    }

    public boolean throughputFalling() {
        return resultRate < -LEAST;
    }

    public boolean slowerThan(SlowTrend other) {
        return other.cause > LEAST && cause - other.cause > LEAST;
    }

    /** Returns whether this store's latency is at most 10% higher than that of {@code other}. */
    public boolean keepsUpWith(SlowTrend other) {
        return other.cause > LEAST && cause > LEAST && cause <= other.cause * 1.1;
    }
}
