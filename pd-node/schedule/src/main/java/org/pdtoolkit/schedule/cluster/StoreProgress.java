package org.pdtoolkit.schedule.cluster;

/**
 * The progress of a store that is preparing or being removed.
 *
 * @param done the completed fraction, from 0 to 1
 * @param secondsLeft the estimated remaining time; {@link Double#MAX_VALUE} if unknown
 */
public record StoreProgress(Action action, double done, double mibPerSecond, double secondsLeft) {
    /** The operation in progress on the store. */
    public enum Action {
        PREPARING,
        REMOVING
    }

    /** The progress samples of one store, one per tick. */
    static final class Tracker {
        private static final int SAMPLES_MAX = 1 + samples(7_200_000);
        private static final int SAMPLES_STANDARD = samples(600_000);

        private final Action action;
        private final double[] samplesMib = new double[SAMPLES_MAX];
        private int sampled;
        private double targetMib;
        private StoreProgress progress;

        /**
         * Starts tracking a store.
         *
         * @param targetMib the total amount of data to move to or from the store
         */
        Tracker(Action action, double targetMib) {
            this.action = action;
            this.targetMib = targetMib;
        }

        private static int samples(long millis) {
            return (int) (millis / StoreLifecycle.TICK_MILLIS);
        }

        Action action() {
            return action;
        }

        double targetMib() {
            return targetMib;
        }

        StoreProgress progress() {
            return progress;
        }

        /**
         * Raises the total amount of data to move, because a preparing store's expected share grows
         * with the cluster's data.
         */
        void raiseTarget(double mib) {
            targetMib = Math.max(targetMib, mib);
        }

        /**
         * Records how many MiB have been moved so far.
         *
         * @param overMillis the time window for measuring speed, clamped to between 10 minutes and
         *     2 hours
         */
        void add(double doneMib, long overMillis) {
            samplesMib[sampled % SAMPLES_MAX] = doneMib;
            sampled++;
            int window = Math.max(SAMPLES_STANDARD, Math.min(SAMPLES_MAX - 1, samples(overMillis)));
            int steps = Math.min(sampled - 1, window);
            double first = samplesMib[(sampled - 1 - steps) % SAMPLES_MAX];
            double seconds = steps * StoreLifecycle.TICK_MILLIS / 1_000.0;
            double speed = steps == 0 ? 0 : Math.max(0, (doneMib - first) / seconds);
            double left = Math.max(0, targetMib - doneMib);
            double secondsLeft = left == 0 ? 0 : speed == 0 ? Double.MAX_VALUE : left / speed;
            double done = targetMib == 0 ? 1 : Math.min(1, doneMib / targetMib);
            progress = new StoreProgress(action, done, speed, secondsLeft);
        }
    }
}
