package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.bytes.Bytes;

/**
 * A GC barrier: prevents garbage collection of the data visible at {@code ts} and later. Legacy
 * clients call it a service safe point.
 *
 * @param id unique in its scope; any bytes, not necessarily UTF-8
 * @param ts the unsigned timestamp
 * @param expirySeconds the Unix time of expiry, or {@link #NEVER}
 * @param leadSeconds how far the timestamps were ahead of the wall clock when the barrier was set;
 *     negative if they were behind
 */
public record Barrier(Bytes id, long ts, long expirySeconds, long leadSeconds) {
    public static final long NEVER = Long.MAX_VALUE;

    private static final long MILLIS = 1_000;

    /**
     * The largest finite TTL. PD holds a TTL in nanoseconds, and treats a TTL that exceeds 63 bits
     * as infinite.
     */
    private static final long TTL_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000;

    /** Creates a barrier whose expiry is the same by both clocks. */
    public Barrier(Bytes id, long ts, long expirySeconds) {
        this(id, ts, expirySeconds, 0);
    }

    /**
     * Creates a barrier that expires no earlier than {@code ttlSeconds} from now.
     *
     * @param ttlSeconds must be positive
     */
    static Barrier withTtl(Bytes id, long ts, long ttlSeconds, GcTime now) {
        long lead = now.timestampMillis() - now.wallMillis();
        return ttlSeconds > TTL_SECONDS_MAX
                ? new Barrier(id, ts, NEVER)
                : new Barrier(
                        id,
                        ts,
                        roundedUpSeconds(now.wallMillis()) + ttlSeconds,
                        Math.abs(lead) < MILLIS ? 0 : roundedUpSeconds(lead));
    }

    /**
     * Returns a placeholder for a stored barrier that cannot be parsed. The placeholder blocks GC
     * until the barrier is deleted.
     */
    public static Barrier unreadable(Bytes id) {
        return new Barrier(id, 0, NEVER);
    }

    /**
     * Returns whether the TTL has passed by both clocks. Compares seconds, because milliseconds
     * could overflow.
     */
    public boolean expired(GcTime now) {
        return slowerSeconds(now) > expirySeconds;
    }

    /** Returns the remaining TTL in whole seconds, or {@link #NEVER}. */
    public long ttlSeconds(GcTime now) {
        return expirySeconds == NEVER ? NEVER : Math.max(0, expirySeconds - slowerSeconds(now));
    }

    /** Returns the Unix time by the clock that has advanced less since the barrier was set. */
    private long slowerSeconds(GcTime now) {
        return Math.min(
                roundedUpSeconds(now.wallMillis()),
                roundedUpSeconds(now.timestampMillis()) - leadSeconds);
    }

    private static long roundedUpSeconds(long millis) {
        return -Math.floorDiv(-millis, MILLIS);
    }
}
