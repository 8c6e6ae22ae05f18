package org.pdtoolkit.cluster.resource;

/**
 * One client's share of a resource group's token bucket. A client that needs more tokens than it
 * has borrows against future refills. The more it borrows, the longer the period over which it must
 * spread the tokens.
 *
 * <p>Source: {@code assignSlotTokens} in PD's {@code
 * pkg/mcs/resourcemanager/server/token_buckets.go}.
 */
final class ClientTokens {
    /**
     * The number of tiers in which a client can borrow tokens; each further tier lends at a lower
     * rate. A client whose burst limit is positive and at most its fill rate has only one tier.
     */
    private static final int ROUNDS = 2;

    /**
     * The minimum grant, as a fraction of the tokens that refill during one request period. Applies
     * however large the client's debt is.
     */
    private static final double LEAST_SHARE = 0.5;

    private static final double MILLIS_PER_SECOND = 1_000;

    /** The token balance; negative while the client is in debt. */
    double tokens;

    private double fillRate;
    private long burst;

    /** Sets the fill rate, rounded down to a whole number, and the burst limit. */
    void limit(double newFillRate, long newBurst) {
        fillRate = Math.floor(newFillRate);
        burst = newBurst;
    }

    Grant take(double wanted, long periodMillis) {
        if (burst == TokenLimit.UNLIMITED) {
            return new Grant(wanted, burst, 0);
        }
        if (wanted <= 0) {
            return new Grant(0, burst, 0);
        }
        if (fillRate == 0) {
            tokens = 0;
            return new Grant(0, burst, periodMillis);
        }
        if (tokens >= wanted) {
            tokens -= wanted;
            return new Grant(wanted, burst, 0);
        }
        return borrow(wanted, periodMillis);
    }

    private Grant borrow(double wanted, long periodMillis) {
        double period = periodMillis / MILLIS_PER_SECOND;
        boolean hadSome = tokens > 0;
        double given = Math.max(0, tokens);
        double missing = wanted - given;
        tokens -= given;
        double time = 0;
        double owedMax = 0;
        int rounds = burst > 0 && burst <= fillRate ? 1 : ROUNDS;
        for (int round = 0; round < rounds && missing > 0 && time < period; round++) {
            double rate = (rounds - round) * fillRate;
            owedMax += rate * period;
            double room = owedMax + tokens;
            if (room <= 0) {
                continue;
            }
            if (room > missing) {
                given += missing;
                tokens -= missing;
                time += given / rate;
                missing = 0;
            } else {
                double part = Math.min(room, (period - time) * rate);
                given += part;
                tokens -= part;
                missing -= part;
                time = part < room ? period : time + part / rate;
            }
        }
        double least = LEAST_SHARE * fillRate * period;
        if (missing > 0 && given < least) {
            double raised = Math.min(given + missing, least);
            tokens -= raised - given;
            given = raised;
        }
        double trickle = hadSome ? Math.min(time, period) : period;
        return new Grant(given, burst, (long) (trickle * MILLIS_PER_SECOND));
    }
}
