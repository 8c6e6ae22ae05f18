package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.bytes.Bytes;

/**
 * A GC barrier: prevents garbage collection of the data visible at {@code ts} and later. Legacy
 * clients call it a service safe point.
 *
 * @param id unique in its scope; any bytes, not necessarily UTF-8
 * @param ts the unsigned timestamp
 * @param expirySeconds the Unix time of expiry, or {@link #NEVER}
 */
public record Barrier(Bytes id, long ts, long expirySeconds) {
    public static final long NEVER = Long.MAX_VALUE;

    private static final long MILLIS = 1_000;

    /**
     * The largest finite TTL. PD holds a TTL in nanoseconds, and treats a TTL that exceeds 63 bits
     * as infinite.
     */
    private static final long TTL_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000;

    /**
     * Creates a barrier that expires no earlier than {@code ttlSeconds} from now.
     *
     * @param ttlSeconds must be positive
     */
    static Barrier withTtl(Bytes id, long ts, long ttlSeconds, long nowMillis) {
        return ttlSeconds > TTL_SECONDS_MAX
                ? new Barrier(id, ts, NEVER)
                : new Barrier(id, ts, roundedUpSeconds(nowMillis) + ttlSeconds);
    }

    /**
     * Returns a placeholder for a stored barrier that cannot be parsed. The placeholder blocks GC
     * until the barrier is deleted.
     */
    public static Barrier unreadable(Bytes id) {
        return new Barrier(id, 0, NEVER);
    }

    /**
     * Returns whether the barrier has expired. Compares seconds, because milliseconds could
     * overflow.
     */
    public boolean expired(long nowMillis) {
        return roundedUpSeconds(nowMillis) > expirySeconds;
    }

    /** Returns the remaining TTL in whole seconds, or {@link #NEVER}. */
    public long ttlSeconds(long nowMillis) {
        return expirySeconds == NEVER
                ? NEVER
                : Math.max(0, expirySeconds - roundedUpSeconds(nowMillis));
    }

    private static long roundedUpSeconds(long millis) {
        return -Math.floorDiv(-millis, MILLIS);
    }
}
