package org.pdtoolkit.placement.driver;

import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.Fence;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.placement.tso.TimestampOracle;
import org.pdtoolkit.placement.tso.local.GlobalAllocator;

/**
 * What answers clients during one term of office: immutable, published when this member is promoted
 * and taken back first when it steps down.
 *
 * <p>Thread: any.
 */
record ServingTerm(Term term, TimestampOracle oracle, GlobalAllocator global, Fence fence) {

    boolean serving() {
        return fence.holds(term);
    }

    /** Allocates and only then makes sure that this term could still give it out (ADR 0002). */
    long allocate(long count) {
        if (!fence.holds(term)) {
            throw new PlacementException(PlacementError.NOT_LEADER, "outside the leader's fence");
        }
        requireAlone();
        long timestamp = oracle.allocate(count);
        requireAlone();
        if (!fence.holds(term)) {
            throw new PlacementException(
                    PlacementError.NOT_LEADER_ANYMORE, "the leader's fence ran out meanwhile");
        }
        return timestamp;
    }

    private void requireAlone() {
        if (!global.alone()) {
            throw new PlacementException(
                    PlacementError.TSO_SHARED, "allocators of datacentres have to be asked");
        }
    }
}
