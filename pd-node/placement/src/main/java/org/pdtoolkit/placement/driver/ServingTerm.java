package org.pdtoolkit.placement.driver;

import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.LeaderFence;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.tso.TimestampOracle;
import org.pdtoolkit.placement.tso.local.GlobalAllocator;

/**
 * Immutable state for serving clients while this member is PD leader. Published when the leader has
 * initialized, and withdrawn as the first step of stepping down.
 *
 * <p>Thread-safe.
 *
 * @param hasRegions false while the leader loads its regions
 */
record ServingTerm(
        LeaderTerm term,
        TimestampOracle oracle,
        GlobalAllocator global,
        LeaderFence fence,
        boolean hasRegions) {

    boolean serving() {
        return fence.holds(term);
    }

    /** Allocates timestamps, then checks that this member may still serve as leader (ADR 0002). */
    long allocate(long count) {
        if (!fence.holds(term)) {
            throw new PlacementException(
                    PlacementError.NOT_LEADER,
                    "cannot confirm leadership: the quorum or disk check failed");
        }
        requireNoLocalAllocators();
        long timestamp = oracle.allocate(count);
        requireNoLocalAllocators();
        if (!fence.holds(term)) {
            throw new PlacementException(
                    PlacementError.NOT_LEADER_ANYMORE, "leadership expired during the request");
        }
        return timestamp;
    }

    private void requireNoLocalAllocators() {
        if (!global.standalone()) {
            throw new PlacementException(
                    PlacementError.TSO_SHARED,
                    "global timestamps must be synchronized with the Local TSO allocators");
        }
    }
}
