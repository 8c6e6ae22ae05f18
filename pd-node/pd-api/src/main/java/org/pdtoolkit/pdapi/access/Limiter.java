package org.pdtoolkit.pdapi.access;

import org.pdtoolkit.cluster.access.RateLimit;

/**
 * Enforces one {@link RateLimit} with a token bucket and a count of requests in flight.
 * Thread-safe.
 */
final class Limiter {
    private static final double NANOS_PER_SECOND = 1e9;

    private final RateLimit limit;
    private double tokens;
    private long filledNanos;
    private long inFlight;

    Limiter(RateLimit limit, long nowNanos) {
        this.limit = limit;
        this.tokens = limit.burst();
        this.filledNanos = nowNanos;
    }

    RateLimit limit() {
        return limit;
    }

    /**
     * Returns whether a request is admitted. If so, the caller must call {@link #release} when it
     * completes.
     */
    synchronized boolean tryAcquire(long nowNanos) {
        if (limit.concurrency() > 0 && inFlight >= limit.concurrency()) {
            return false;
        }
        if (limit.rate() > 0) {
            double gained = (nowNanos - filledNanos) / NANOS_PER_SECOND * limit.rate();
            tokens = Math.min(limit.burst(), tokens + gained);
            filledNanos = nowNanos;
            if (tokens < 1) {
                return false;
            }
            tokens--;
        }
        inFlight++;
        return true;
    }

    synchronized void release() {
        inFlight--;
    }
}
