package org.pdtoolkit.cluster.resource;

/**
 * A client's demand in tokens per second, as an exponential moving average with a half-life of five
 * seconds.
 */
final class Demand {
    private static final double HALF_LIFE_SECONDS = 5;

    /** A demand below this many tokens per second is rounded to 0. */
    private static final double RATE_MIN = 1;

    private static final double MILLIS_PER_SECOND = 1_000;

    private long lastMillis = Long.MIN_VALUE;
    private double rate;
    private boolean known;

    void recordRequest(double tokens, long nowMillis) {
        long before = lastMillis;
        lastMillis = nowMillis;
        if (before == Long.MIN_VALUE || nowMillis <= before) {
            return;
        }
        double seconds = (nowMillis - before) / MILLIS_PER_SECOND;
        double now = Math.max(0, tokens) / seconds;
        if (!known) {
            known = true;
            rate = now;
            return;
        }
        double weightOfOld = Math.pow(0.5, seconds / HALF_LIFE_SECONDS);
        rate = weightOfOld * rate + (1 - weightOfOld) * now;
        if (rate < RATE_MIN) {
            rate = 0;
        }
    }

    long lastRequestMillis() {
        return lastMillis;
    }

    /**
     * Returns whether a demand rate has been measured, which requires at least two token requests.
     */
    boolean known() {
        return known;
    }

    double tokensPerSecond() {
        return rate;
    }
}
