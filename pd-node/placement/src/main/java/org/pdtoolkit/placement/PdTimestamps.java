package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/** Allocates global timestamps (TSO), which increase over the lifetime of the cluster. */
public interface PdTimestamps {
    /**
     * Allocates {@code count} consecutive timestamps, then checks again that this member is leader.
     *
     * <p>Thread-safe, lock-free and without disk I/O.
     *
     * @param count the number of timestamps, from 1 to 2^18
     * @return the largest allocated timestamp, {@code physical_ms << 18 | logical}
     * @throws PlacementException NOT_LEADER, NOT_LEADER_ANYMORE, TSO_NOT_READY, TSO_EXHAUSTED,
     *     TSO_COUNT_INVALID; TSO_SHARED if Local TSO allocators exist, in which case the caller
     *     must use {@link #allocateGlobalTimestamps}
     */
    long allocateTimestamps(long count);

    /**
     * Like {@link #allocateTimestamps}, but synchronizes with all Local TSO allocators, if any. The
     * result is larger than every local timestamp already returned and smaller than every later
     * one.
     *
     * <p>Thread-safe and non-blocking. Fails with {@link PlacementException}, e.g. TSO_NOT_AGREED.
     */
    default CompletableFuture<Long> allocateGlobalTimestamps(long count) {
        try {
            return CompletableFuture.completedFuture(allocateTimestamps(count));
        } catch (PlacementException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }
}
