package org.pdtoolkit.schedule.store;

/**
 * A token bucket that limits peer additions or removals on a store to a steady rate, with a small
 * burst.
 */
final class TokenBucket {
    private static final double SECONDS_PER_MINUTE = 60;
    private static final double MILLIS_PER_SECOND = 1_000;

    private final double perMinute;
    private final double tokensMax;
    private double tokens;
    private long filledAt;

    /** Creates a full bucket. */
    TokenBucket(double perMinute, long now) {
        this.perMinute = perMinute;
        tokensMax = StoreLimits.REGION_COST * Math.max(1, perMinute / SECONDS_PER_MINUTE);
        tokens = tokensMax;
        filledAt = now;
    }

    double perMinute() {
        return perMinute;
    }

    boolean has(long cost, long now) {
        if (perMinute == 0) {
            return true;
        }
        double perSecond = StoreLimits.REGION_COST * perMinute / SECONDS_PER_MINUTE;
        tokens = Math.min(tokensMax, tokens + perSecond * (now - filledAt) / MILLIS_PER_SECOND);
        filledAt = now;
        return tokens >= cost;
    }

    /** Takes {@code cost} tokens, or none if too few are available. */
    void take(long cost, long now) {
        if (has(cost, now)) {
            tokens -= cost;
        }
    }
}
