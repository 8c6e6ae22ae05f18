package org.pdtoolkit.placement.tso;

import java.util.function.BiConsumer;

/**
 * The TSO clock. Advances with the monotonic clock and slews towards the wall clock, so that
 * timestamps never jump when the wall clock does.
 *
 * <p>When it is ahead of the wall clock, or at most 5 s behind, this clock runs up to 10% slower or
 * faster until the two agree. When it is further behind, it runs only 0.1% faster. The reason is
 * that a faulty jump of the wall clock, perhaps by a year, looks the same as a late correction and
 * must not affect timestamps, whereas lagging behind is harmless.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
final class SlewedClock {
    static final long NANOS_PER_MILLI = 1_000_000L;

    /**
     * The largest lead of the wall clock over the TSO clock that counts as drift. A larger lead is
     * assumed to mean that the wall clock is set wrongly.
     */
    static final long TRUSTED_AHEAD_NANOS = 5_000 * NANOS_PER_MILLI;

    /** Wall clock jumps larger than this are reported. */
    static final long JUMP_NANOS = 500 * NANOS_PER_MILLI;

    /**
     * Upper bound for wall clock readings, because nanoseconds in a signed long overflow in 2262.
     */
    static final long WALL_MILLIS_MAX = Long.MAX_VALUE / NANOS_PER_MILLI - 1_000_000_000L;

    private static final long FAST_DIVISOR = 10;
    private static final long SLOW_DIVISOR = 1_000;

    private final BiConsumer<Long, Long> jumped;
    private long positionNanos;
    private long lastMonotonicNanos;
    private long lastWallNanos;

    /**
     * @param positionNanos the start time in Unix nanoseconds
     * @param jumped called when the wall clock jumps, with the size of the jump and the resulting
     *     offset in milliseconds
     */
    SlewedClock(
            long positionNanos,
            long monotonicNanos,
            long wallMillis,
            BiConsumer<Long, Long> jumped) {
        this.positionNanos = positionNanos;
        this.lastMonotonicNanos = monotonicNanos;
        this.lastWallNanos = wallNanos(wallMillis);
        this.jumped = jumped;
    }

    /** Converts Unix milliseconds to nanoseconds, clamped to the supported range. */
    static long wallNanos(long wallMillis) {
        return Math.max(0, Math.min(wallMillis, WALL_MILLIS_MAX)) * NANOS_PER_MILLI;
    }

    /** Advances the clock to the given readings and returns its time in Unix nanoseconds. */
    long advance(long monotonicNanos, long wallMillis) {
        long elapsed = Math.max(0, monotonicNanos - lastMonotonicNanos);
        long wall = wallNanos(wallMillis);
        long jump = wall - lastWallNanos - elapsed;
        lastMonotonicNanos += elapsed;
        lastWallNanos = wall;
        positionNanos += elapsed;
        positionNanos += correction(wall - positionNanos, elapsed);
        if (Math.abs(jump) > JUMP_NANOS) {
            jumped.accept(jump / NANOS_PER_MILLI, (wall - positionNanos) / NANOS_PER_MILLI);
        }
        return positionNanos;
    }

    private static long correction(long offset, long elapsed) {
        if (offset < 0) {
            return Math.max(offset, -elapsed / FAST_DIVISOR);
        }
        long divisor = offset > TRUSTED_AHEAD_NANOS ? SLOW_DIVISOR : FAST_DIVISOR;
        return Math.min(offset, elapsed / divisor);
    }

    long positionNanos() {
        return positionNanos;
    }
}
