package org.pdtoolkit.cluster.resource;

/**
 * The part of a group's tokens that belongs to one client. A client that needs more than there is
 * gets an advance on what will come, the dearer the larger it is: it has to make the tokens last.
 *
 * <p>Source: {@code assignSlotTokens} in PD's {@code
 * pkg/mcs/resourcemanager/server/token_buckets.go}.
 */
final class ClientTokens {
    /** A client that saves up tokens may owe what comes in two rounds, any other in one. */
    private static final int ROUNDS = 2;

    /** At least this share of what comes in a period is given, whatever is owed. */
    private static final double LEAST_SHARE = 0.5;

    private static final double MILLIS_PER_SECOND = 1_000;

    /** Less than 0: owed. */
    double tokens;

    private double fillRate;
    private long burst;

    /** Rates are whole numbers, rounded down. */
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
        return advance(wanted, periodMillis);
    }

    private Grant advance(double wanted, long periodMillis) {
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
