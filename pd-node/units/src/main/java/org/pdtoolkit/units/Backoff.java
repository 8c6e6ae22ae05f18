package org.pdtoolkit.units;

/**
 * A pause before a retry, which doubles with each consecutive failure. All times have the unit of
 * the caller's monotonic clock. Not thread-safe.
 */
public final class Backoff {
    private final long first;
    private final long longest;
    private long pause;
    private long failedAt;
    private long failures;

    public Backoff(long first, long longest) {
        this.first = first;
        this.longest = longest;
    }

    /** Returns whether the next attempt may start. */
    public boolean isDue(long now) {
        return failures == 0 || now - failedAt >= pause;
    }

    /** Starts the next pause, and returns its length. */
    public long onFailure(long now) {
        failedAt = now;
        pause = failures++ == 0 ? first : Math.min(2 * pause, longest);
        return pause;
    }

    /** Returns the number of failures since the last reset. */
    public long failures() {
        return failures;
    }

    public void reset() {
        failures = 0;
    }
}
