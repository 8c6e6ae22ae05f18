package org.pdtoolkit.placement.tso.local;

import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.tso.TimestampOracle;

/**
 * State for serving clients while this member is a datacentre's Local TSO allocator.
 *
 * <p>Thread-safe.
 */
record LocalServingTerm(
        String datacentre, LeaderTerm term, TimestampOracle oracle, TimeSource time) {
    /**
     * This member stops serving this long before its lease expires. The margin exceeds the drift
     * between two clocks over a 3 s lease.
     */
    private static final long MARGIN_NANOS = 150_000_000L;

    /**
     * Returns whether the lease is still valid, so that no other member can serve the datacentre.
     */
    static boolean holds(LeaderTerm term, TimeSource time) {
        long deadline = term.leaseDeadlineNanos();
        return deadline != Long.MIN_VALUE && time.monotonicNanos() <= deadline - MARGIN_NANOS;
    }

    /** Allocates timestamps, then checks that this member's allocator lease is still valid. */
    long allocate(long count) {
        if (holds(term, time)) {
            long timestamp = oracle.allocate(count);
            if (holds(term, time)) {
                return timestamp;
            }
        }
        throw new PlacementException(PlacementError.NOT_ALLOCATOR, datacentre);
    }
}
