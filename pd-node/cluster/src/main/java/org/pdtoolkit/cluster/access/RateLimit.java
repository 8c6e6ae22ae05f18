package org.pdtoolkit.cluster.access;

/**
 * The rate limit and concurrency limit of one API endpoint, which PD calls a service label.
 *
 * @param rate requests per second; 0 for unlimited
 * @param burst the size of the token bucket
 * @param concurrency the maximum number of concurrent requests; 0 for unlimited
 */
public record RateLimit(double rate, long burst, long concurrency) {
    static final RateLimit NONE = new RateLimit(0, 0, 0);

    /**
     * Returns a copy with this rate. The burst is one second's worth of requests, and at least 1.
     */
    public RateLimit withRate(double value) {
        return new RateLimit(value, value > 0 ? Math.max(1, (long) value) : 0, concurrency);
    }

    public RateLimit withConcurrency(long value) {
        return new RateLimit(rate, burst, value);
    }

    public boolean isUnlimited() {
        return rate <= 0 && concurrency == 0;
    }
}
