package org.pdtoolkit.member.disk;

import java.time.Duration;

/** A pause before a retry, which doubles with each consecutive failure. Not thread-safe. */
public final class Backoff {
    private final long firstNanos;
    private final long longestNanos;
    private long pauseNanos;
    private long failedAtNanos;

    public Backoff(Duration first, Duration longest) {
        firstNanos = first.toNanos();
        longestNanos = longest.toNanos();
    }

    /** Returns whether the next attempt may start. */
    public boolean isDue(long nowNanos) {
        return pauseNanos == 0 || nowNanos - failedAtNanos >= pauseNanos;
    }

    public void onFailure(long nowNanos) {
        failedAtNanos = nowNanos;
        pauseNanos = pauseNanos == 0 ? firstNanos : Math.min(2 * pauseNanos, longestNanos);
    }

    public void reset() {
        pauseNanos = 0;
    }
}
