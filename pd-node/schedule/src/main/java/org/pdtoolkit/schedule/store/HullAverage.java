package org.pdtoolkit.schedule.store;

/**
 * A Hull moving average, which lags less than a simple average of the same length and is as smooth.
 * It is {@code WMA(2 * WMA(n / 2) - WMA(n), sqrt(n))}, where WMA is a weighted moving average.
 */
final class HullAverage {
    private final Weighted half;
    private final Weighted whole;
    private final Weighted smoothed;
    private double average;

    HullAverage(int length) {
        half = new Weighted(length / 2);
        whole = new Weighted(length);
        smoothed = new Weighted((int) Math.sqrt(length));
    }

    void add(double value) {
        half.add(value);
        whole.add(value);
        smoothed.add(2 * half.get() - whole.get());
        average = smoothed.get();
    }

    /** Returns the average, or 0 if no value has been added. */
    double get() {
        return average;
    }

    /** A linearly weighted moving average, in which the newest value has the highest weight. */
    private static final class Weighted {
        private final double[] values;
        private long added;

        Weighted(int length) {
            values = new double[length];
        }

        void add(double value) {
            values[(int) (added % values.length)] = value;
            added++;
        }

        double get() {
            double sum = 0;
            long weights = 0;
            int known = (int) Math.min(added, values.length);
            for (int age = 0; age < known; age++) {
                int weight = values.length - age;
                sum += weight * values[(int) ((added - 1 - age) % values.length)];
                weights += weight;
            }
            return weights == 0 ? 0 : sum / weights;
        }
    }
}
