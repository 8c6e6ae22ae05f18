package org.pdtoolkit.schedule.hot;

import java.util.Locale;

/** Read or write traffic. The two are reported by different heartbeats and balanced separately. */
public enum Traffic {
    /** Read traffic, which store heartbeats report for each peer. */
    READ(10, new Loads(8_192, 128, 128, 1)),

    /**
     * Write traffic, which region heartbeats report. Every peer writes the same data as the leader.
     */
    WRITE(60, new Loads(1_024, 32, 32, 1));

    private static final int REGION_HEARTBEAT_SECONDS = 60;

    /** The number of minutes without load after which a peer is no longer hot. */
    private static final int COOLING_MINUTES = 2;

    private final int intervalSeconds;
    private final Loads minHotRates;

    Traffic(int intervalSeconds, Loads leastRates) {
        this.intervalSeconds = intervalSeconds;
        this.minHotRates = leastRates;
    }

    /** Returns {@code read} or {@code write}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the interval of the heartbeats that report this traffic. */
    public int intervalSeconds() {
        return intervalSeconds;
    }

    /** Returns the minimum hot thresholds. A peer below all of them is never hot. */
    Loads minHotRates() {
        return minHotRates;
    }

    /** Returns the number of heartbeats per minute. */
    public int perMinute() {
        return REGION_HEARTBEAT_SECONDS / intervalSeconds;
    }

    /**
     * Returns the default anti-count: the number of cold intervals after which a hot peer is
     * removed from the cache.
     */
    int defaultAntiCount() {
        return COOLING_MINUTES * perMinute();
    }

    /** Returns the time without a heartbeat after which a cached peer expires. */
    long expiryMillis() {
        return 3_000L * intervalSeconds;
    }
}
