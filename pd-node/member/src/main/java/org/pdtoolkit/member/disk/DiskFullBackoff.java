package org.pdtoolkit.member.disk;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pdtoolkit.units.Backoff;

/**
 * Delays the retry of a large write that did not fit on the disk. Each attempt fills the disk
 * again, which endangers the Raft log.
 *
 * <p>A retry is due as soon as the disk has clearly more free space. It is also due after a pause,
 * because the data may have shrunk, and the free space does not show a user's disk quota.
 *
 * <p>Thread-safe.
 */
public final class DiskFullBackoff {
    private static final long GAIN_BYTES_MIN = 1 << 20;

    private final LongSupplier clock;
    private final LongSupplier freeBytes;
    private final Backoff backoff =
            new Backoff(TimeUnit.MINUTES.toNanos(1), TimeUnit.HOURS.toNanos(1));
    private long retryAtFreeBytes;

    /**
     * @param clock returns monotonic time in nanoseconds
     * @param freeBytes returns the disk's free space; called only after a failure
     */
    public DiskFullBackoff(LongSupplier clock, LongSupplier freeBytes) {
        this.clock = clock;
        this.freeBytes = freeBytes;
    }

    /** Returns whether the next attempt may start. */
    public synchronized boolean isDue() {
        return backoff.isDue(clock.getAsLong()) || freeBytes.getAsLong() >= retryAtFreeBytes;
    }

    /** Records a failed attempt. Call after its partial file is deleted. */
    public synchronized void onFailure() {
        long free = freeBytes.getAsLong();
        retryAtFreeBytes = free + Math.max(free / 10, GAIN_BYTES_MIN);
        backoff.onFailure(clock.getAsLong());
    }

    public synchronized void reset() {
        backoff.reset();
    }
}
