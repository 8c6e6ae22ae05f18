package org.pdtoolkit.schedule.scheduler;

/** When to try something again: after 100 ms, then after twice the time, up to a minute. */
final class Retries {
    /** PD's limit for scatter. It applies to splits too, whatever a request asks for. */
    static final int RETRIES_MAX = 30;

    private static final long FIRST_MILLIS = 100;
    private static final long LONGEST_MILLIS = 60_000;

    private final int most;
    private int tries;
    private long nextAt = Long.MIN_VALUE;

    /**
     * @param most number of retries; cut to the range from 0 to {@link #RETRIES_MAX}
     */
    Retries(int most) {
        this.most = Math.min(Math.max(0, most), RETRIES_MAX);
    }

    boolean due(long now) {
        return !over() && now >= nextAt;
    }

    void tried(long now) {
        nextAt = now + Math.min(LONGEST_MILLIS, FIRST_MILLIS << Math.min(tries, 16));
        tries++;
    }

    boolean over() {
        return tries > most;
    }
}
