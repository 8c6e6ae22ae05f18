package org.pdtoolkit.cluster.resource;

/**
 * How fast a group may work.
 *
 * @param fillRate tokens a second
 * @param burst most tokens that are saved up, or one of the constants here
 */
record TokenLimit(double fillRate, long burst) {
    /** Any demand is met. */
    static final long UNLIMITED = -1;

    /** Somewhat more than the fill rate. */
    static final long MODERATED = -2;

    /** Nothing is saved up. */
    static final long NONE = 0;

    /** What moderated groups get beyond their fill rate. */
    private static final double MODERATED_EXTRA = 10_000;

    private static final double RATE_MAX = Integer.MAX_VALUE;

    /** The limit in plain numbers: a moderated one is a fill rate and a burst. */
    TokenLimit plain() {
        if (burst != MODERATED) {
            return this;
        }
        double rate = Math.min(fillRate + MODERATED_EXTRA, RATE_MAX);
        return new TokenLimit(rate, (long) rate);
    }

    /** Whether tokens are counted at all. */
    boolean counted() {
        return burst != UNLIMITED && burst != NONE;
    }
}
