package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.units.Backoff;

/** A limited number of retries, after pauses that double from 100 ms to one minute. */
final class RetryBackoff {
    /** PD's retry limit for scatter. It also caps the retries of split requests. */
    static final int RETRIES_MAX = 30;

    private final Backoff backoff = new Backoff(100, 60_000);
    private final int most;

    /**
     * @param most the number of retries, clamped to between 0 and {@link #RETRIES_MAX}
     */
    RetryBackoff(int most) {
        this.most = Math.min(Math.max(0, most), RETRIES_MAX);
    }

    boolean due(long now) {
        return !exhausted() && backoff.isDue(now);
    }

    void tried(long now) {
        backoff.onFailure(now);
    }

    boolean exhausted() {
        return backoff.failures() > most;
    }
}
