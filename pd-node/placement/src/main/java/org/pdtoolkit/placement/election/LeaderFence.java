package org.pdtoolkit.placement.election;

import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.placement.TimeSource;

/**
 * Checks whether a leader may still serve requests (ADR 0002): it has not stepped down, a quorum
 * acknowledges it as leader of the same Raft term, and its disk is responsive.
 *
 * <p>The lease of the leader key is not a condition. Only a new Raft leader takes the key, and it
 * does not wait for the lease.
 *
 * <p>Thread-safe; modifies no state.
 */
public final class LeaderFence {
    private final Consensus consensus;
    private final TimeSource time;

    public LeaderFence(Consensus consensus, TimeSource time) {
        this.consensus = consensus;
        this.time = time;
    }

    /**
     * Returns true if no other member can have served since {@code term} began and before this
     * call.
     *
     * <p>The order of reads matters. The quorum deadline (until which no other member can be
     * elected) is read before the Raft term. This detects a deadline from a later Raft term, in
     * which case another member may have served in between. The clock is read last, so that any
     * earlier pause of this thread is detected.
     */
    public boolean holds(LeaderTerm term) {
        Fence fence = consensus.fence();
        long diskDeadline = consensus.diskDeadlineNanos();
        if (term.ended() || consensus.term() != term.raftTerm()) {
            return false;
        }
        if (fence.isOnlyVoter()) {
            return true; // No other member could take over from a stalled disk.
        }
        long now = time.monotonicNanos();
        // Compare directly instead of subtracting, because a deadline of MIN_VALUE means "expired".
        // This is safe because the clock wraps only after 292 years.
        return fence.holdsAt(now) && now <= diskDeadline;
    }

    /**
     * Returns whether this member is Raft leader and a quorum has acknowledged it so recently that
     * no other leader can exist.
     */
    public boolean isConfirmedRaftLeader() {
        Fence fence = consensus.fence();
        return consensus.leading() && fence.holdsAt(time.monotonicNanos());
    }

    /** Returns whether this member leads as the only voter, so that no other can replace it. */
    boolean isOnlyVoter() {
        return consensus.fence().isOnlyVoter();
    }

    public boolean diskResponds() {
        long diskDeadline = consensus.diskDeadlineNanos();
        return time.monotonicNanos() <= diskDeadline;
    }
}
