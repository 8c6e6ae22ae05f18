package org.pdtoolkit.cluster.resource;

/**
 * Limits the total token rate of all resource groups in a keyspace, regardless of their own limits.
 * Unlike a group's token bucket, it does not let clients borrow tokens.
 *
 * <p>Source: PD's {@code pkg/mcs/resourcemanager/server/service_limit.go}.
 *
 * <p>Thread-safe.
 */
public final class ServiceLimit {
    /**
     * The bucket holds at most this many seconds' worth of tokens. Clients request tokens every
     * five seconds.
     */
    private static final double SAVED_SECONDS = 5;

    private static final double MILLIS_PER_SECOND = 1_000;

    private double rate;
    private double available;
    private long filledMillis;

    /**
     * A snapshot of the limit.
     *
     * @param rate tokens per second, or 0 for no limit
     * @param filledMillis the Unix time of the last refill
     */
    public record State(double rate, double available, long filledMillis) {}

    ServiceLimit(double rate, long nowMillis) {
        this.rate = rate;
        filledMillis = nowMillis;
    }

    synchronized State state() {
        return new State(rate, available, filledMillis);
    }

    synchronized double rate() {
        return rate;
    }

    synchronized void rate(double newRate, long nowMillis) {
        if (newRate == rate) {
            return;
        }
        boolean begins = rate == 0 || newRate == 0;
        rate = newRate;
        if (begins) {
            available = 0;
            filledMillis = nowMillis;
        } else {
            // Refill now, which also caps the token balance at the bucket capacity for the new
            // rate.
            fill(nowMillis);
        }
    }

    private void fill(long nowMillis) {
        if (rate > 0 && nowMillis >= filledMillis) {
            double fresh = rate * (nowMillis - filledMillis) / MILLIS_PER_SECOND;
            available = Math.min(available + fresh, rate * SAVED_SECONDS);
            filledMillis = nowMillis;
        }
    }

    /**
     * Reduces a grant to the available tokens. Also extends the grant's trickle time (the period
     * over which the client spreads the tokens) to at least the time needed to refill them.
     */
    synchronized Grant limited(Grant grant, long nowMillis) {
        if (rate <= 0) {
            return grant;
        }
        fill(nowMillis);
        double tokens = Math.min(grant.tokens(), available);
        available -= tokens;
        long lasts = Math.round(tokens * MILLIS_PER_SECOND / rate);
        return new Grant(tokens, grant.burst(), Math.max(grant.trickleMillis(), lasts));
    }
}
