package org.pdtoolkit.pdapi.access;

/**
 * The rate limit and concurrency limit of one service label.
 *
 * @param rate requests per second; 0 for unlimited
 * @param burst the size of the token bucket
 * @param atOnce the maximum number of concurrent requests; 0 for unlimited
 */
public record Limit(double rate, long burst, long atOnce) {
    static final Limit NONE = new Limit(0, 0, 0);

    /**
     * Returns a copy with this rate. The burst is one second's worth of requests, and at least 1.
     */
    public Limit withRate(double value) {
        return new Limit(value, value > 0 ? Math.max(1, (long) value) : 0, atOnce);
    }

    public Limit withAtOnce(long value) {
        return new Limit(rate, burst, value);
    }

    public boolean none() {
        return rate <= 0 && atOnce == 0;
    }
}
