package org.pdtoolkit.cluster.resource;

/**
 * What all groups of a keyspace together get in a second, whatever their own limits say. No client
 * may borrow from the future, as a client can with the limit of its group.
 *
 * <p>Source: PD's {@code pkg/mcs/resourcemanager/server/service_limit.go}.
 *
 * <p>Thread: safe.
 */
public final class ServiceLimit {
    /** Clients ask every five seconds, so that much is saved up. */
    private static final double SAVED_SECONDS = 5;

    private static final double MILLIS_PER_SECOND = 1_000;

    private double rate;
    private double available;
    private long filledMillis;

    /**
     * How it stands.
     *
     * @param rate tokens a second; 0: no limit
     * @param filledMillis unix time up to which tokens have come in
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
            // What the old rate has saved up may be too much for the new one.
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

    /** What is left of a grant. It has to last for as long as the limit takes to bring it in. */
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
