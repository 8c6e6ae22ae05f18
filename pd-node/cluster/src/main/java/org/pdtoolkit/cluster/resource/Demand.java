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

    /** The silence after which a client has gone. A running TiDB asks at least every 20 s. */
    private static final long GONE_MILLIS = 45_000;

    private long periodMillis;
    private long lastMillis = Long.MIN_VALUE;
    private double rate;
    private boolean known;

    void recordRequest(double tokens, long period, long nowMillis) {
        periodMillis = period;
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

    /** Drops the demand and returns true if the client has gone and has missed two requests. */
    boolean dropIfGone(long nowMillis) {
        long silence = nowMillis - lastMillis;
        boolean gone = silence >= GONE_MILLIS && silence / 2 > periodMillis;
        if (gone) {
            rate = 0;
        }
        return gone;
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
