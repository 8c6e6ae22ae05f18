package org.pdtoolkit.schedule.store;

/** The range in which the most recent values of a noisy measurement lie. */
final class RecentRange {
    /**
     * Fewer values than this are unlikely to include the extremes of the noise, so their range is
     * widened.
     */
    private static final int REPRESENTATIVE = 12;

    private final double[] values;
    private long added;
    private double lowest;
    private double highest;

    RecentRange(int length) {
        values = new double[length];
    }

    void add(double value) {
        values[(int) (added % values.length)] = value;
        added++;
        int known = (int) Math.min(added, values.length);
        lowest = value;
        highest = value;
        for (int i = 0; i < known; i++) {
            lowest = Math.min(lowest, values[i]);
            highest = Math.max(highest, values[i]);
        }
        double margin = (highest - lowest) * Math.max(0, REPRESENTATIVE - known) / known;
        lowest -= margin;
        highest += margin;
    }

    double lowest() {
        return lowest;
    }

    double highest() {
        return highest;
    }
}
