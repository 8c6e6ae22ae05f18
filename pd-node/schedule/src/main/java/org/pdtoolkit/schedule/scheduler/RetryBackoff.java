package org.pdtoolkit.schedule.scheduler;

/** Exponential backoff for retries: the delay starts at 100 ms and doubles up to one minute. */
final class RetryBackoff {
    /** PD's retry limit for scatter. It also caps the retries of split requests. */
    static final int RETRIES_MAX = 30;

    private static final long FIRST_MILLIS = 100;
    private static final long LONGEST_MILLIS = 60_000;

    private final int most;
    private int tries;
    private long nextAt = Long.MIN_VALUE;

    /**
     * @param most the number of retries, clamped to between 0 and {@link #RETRIES_MAX}
     */
    RetryBackoff(int most) {
        this.most = Math.min(Math.max(0, most), RETRIES_MAX);
    }

    boolean due(long now) {
        return !exhausted() && now >= nextAt;
    }

    void tried(long now) {
        nextAt = now + Math.min(LONGEST_MILLIS, FIRST_MILLIS << Math.min(tries, 16));
        tries++;
    }

    boolean exhausted() {
        return tries > most;
    }
}
