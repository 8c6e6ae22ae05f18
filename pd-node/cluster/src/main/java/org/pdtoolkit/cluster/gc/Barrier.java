package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.bytes.Bytes;

/**
 * Keeps what can be read at a timestamp, and everything newer, from garbage collection. Old clients
 * call it a service safe point.
 *
 * @param id unique in its scope; any bytes, not necessarily UTF-8
 * @param ts unsigned
 * @param expirySeconds unix time; {@link #NEVER} for one that stays until it is deleted
 */
public record Barrier(Bytes id, long ts, long expirySeconds) {
    public static final long NEVER = Long.MAX_VALUE;

    private static final long MILLIS = 1_000;

    /** PD counts a lifetime in nanoseconds; one that does not fit into 63 bits has no end. */
    private static final long TTL_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000;

    /**
     * A new barrier, which lives at least as long as asked for.
     *
     * @param ttlSeconds more than 0
     */
    static Barrier lasting(Bytes id, long ts, long ttlSeconds, long nowMillis) {
        return ttlSeconds > TTL_SECONDS_MAX
                ? new Barrier(id, ts, NEVER)
                : new Barrier(id, ts, roundedUpSeconds(nowMillis) + ttlSeconds);
    }

    /** Stands in for a record that cannot be parsed: blocks every advance until it is removed. */
    public static Barrier unreadable(Bytes id) {
        return new Barrier(id, 0, NEVER);
    }

    /** Compares in seconds, because a stored expiry may overflow in milliseconds. */
    public boolean expired(long nowMillis) {
        return roundedUpSeconds(nowMillis) > expirySeconds;
    }

    /** Whole seconds that are left, or {@link #NEVER}. */
    public long ttlSeconds(long nowMillis) {
        return expirySeconds == NEVER
                ? NEVER
                : Math.max(0, expirySeconds - roundedUpSeconds(nowMillis));
    }

    private static long roundedUpSeconds(long millis) {
        return -Math.floorDiv(-millis, MILLIS);
    }
}
