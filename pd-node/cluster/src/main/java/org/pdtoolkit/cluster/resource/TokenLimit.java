package org.pdtoolkit.cluster.resource;

/**
 * The rate limit of a group.
 *
 * @param fillRate tokens per second
 * @param burst the bucket capacity, or {@link #UNLIMITED}, {@link #MODERATED} or {@link #NONE}
 */
record TokenLimit(double fillRate, long burst) {
    /** Special burst limit: every token request is granted in full. */
    static final long UNLIMITED = -1;

    /**
     * Special burst limit: the group may exceed its fill rate by {@link #MODERATED_EXTRA} tokens
     * per second.
     */
    static final long MODERATED = -2;

    /** Special burst limit: unused tokens do not accumulate. */
    static final long NONE = 0;

    /** Tokens per second that moderated groups may use above their fill rate. */
    private static final double MODERATED_EXTRA = 10_000;

    private static final double RATE_MAX = Integer.MAX_VALUE;

    /** Returns this limit with {@link #MODERATED} resolved to a concrete fill rate and burst. */
    TokenLimit resolved() {
        if (burst != MODERATED) {
            return this;
        }
        double rate = Math.min(fillRate + MODERATED_EXTRA, RATE_MAX);
        return new TokenLimit(rate, (long) rate);
    }

    /** Returns whether the group keeps a token balance under this limit. */
    boolean tracksBalance() {
        return burst != UNLIMITED && burst != NONE;
    }
}
