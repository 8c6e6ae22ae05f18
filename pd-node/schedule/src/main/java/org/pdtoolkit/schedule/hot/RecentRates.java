package org.pdtoolkit.schedule.hot;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.function.ToDoubleFunction;

/**
 * Smooths the rates reported in heartbeats to remove spikes. After each heartbeat, computes the
 * average rate over the last interval; the smoothed rate is the median of the last five averages. A
 * heartbeat may cover more or less than one interval.
 */
final class RecentRates {
    private static final int AVERAGES = 5;

    private record Report(Loads amounts, long seconds) {}

    private final int intervalSeconds;

    /**
     * The loads of the most recent heartbeats, oldest first. Once enough heartbeats have arrived,
     * they cover at least one averaging interval.
     */
    private final Deque<Report> reports;

    private final Deque<Loads> averages;
    private Loads amounts;
    private long seconds;
    private Loads median;

    RecentRates(int intervalSeconds) {
        this.intervalSeconds = intervalSeconds;
        reports = new ArrayDeque<>(2);
        averages = new ArrayDeque<>(AVERAGES + 1);
        amounts = Loads.NONE;
        median = Loads.NONE;
    }

    private RecentRates(RecentRates other) {
        intervalSeconds = other.intervalSeconds;
        reports = new ArrayDeque<>(other.reports);
        averages = new ArrayDeque<>(other.averages);
        amounts = other.amounts;
        seconds = other.seconds;
        median = other.median;
    }

    RecentRates copy() {
        return new RecentRates(this);
    }

    /**
     * Adds the load of one heartbeat.
     *
     * @param more the total load that the heartbeat reports
     * @param moreSeconds the period that the heartbeat covers, which must be positive
     */
    void add(Loads more, long moreSeconds) {
        reports.add(new Report(more, moreSeconds));
        amounts = amounts.plus(more);
        seconds += moreSeconds;
        while (seconds - reports.getFirst().seconds() >= intervalSeconds) {
            Report old = reports.removeFirst();
            amounts = amounts.minus(old.amounts());
            seconds -= old.seconds();
        }
        if (seconds < intervalSeconds) {
            return;
        }
        // The oldest heartbeat may reach back beyond the averaging interval. Count only the share
        // of its load that lies within the interval.
        Report oldest = reports.getFirst();
        double before = (double) (seconds - intervalSeconds) / oldest.seconds();
        averages.add(amounts.minus(oldest.amounts().times(before)).times(1.0 / intervalSeconds));
        if (averages.size() > AVERAGES) {
            averages.removeFirst();
        }
        median = median(averages);
    }

    /** Returns the median in each dimension, or zeros for an empty collection. */
    static Loads median(Collection<Loads> some) {
        return new Loads(
                median(some, Loads::bytes),
                median(some, Loads::keys),
                median(some, Loads::queries),
                median(some, Loads::cpu));
    }

    private static double median(Collection<Loads> some, ToDoubleFunction<Loads> dimension) {
        if (some.isEmpty()) {
            return 0;
        }
        double[] sorted = new double[some.size()];
        int filled = 0;
        for (Loads one : some) {
            sorted[filled++] = dimension.applyAsDouble(one);
        }
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /**
     * Returns the smoothed rates, which are 0 until the heartbeats cover a full averaging interval.
     */
    Loads get() {
        return median;
    }
}
