package org.pdtoolkit.placement.election;

import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.placement.TimeSource;

/**
 * Checks whether a leader may still serve requests (ADR 0002): its lease is valid, a quorum
 * acknowledges it as leader of the same Raft term, and its disk is responsive.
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
     * Returns true if no other member can be serving at the instant this method reads the clock.
     *
     * <p>The order of reads matters. The quorum deadline (until which no other member can be
     * elected) is read before the Raft term. This detects a deadline from a later Raft term, in
     * which case another member may have served in between. The clock is read last, so that any
     * earlier pause of this thread is detected.
     */
    public boolean holds(LeaderTerm term) {
        long quorumDeadline = consensus.quorumDeadlineNanos();
        long diskDeadline = consensus.diskDeadlineNanos();
        long leaseDeadline = term.leaseDeadlineNanos();
        if (consensus.term() != term.raftTerm()) {
            return false;
        }
        long now = time.monotonicNanos();
        // Compare directly instead of subtracting, because a deadline of MIN_VALUE means "expired".
        // This is safe because the clock wraps only after 292 years.
        return now <= quorumDeadline && now <= diskDeadline && now <= leaseDeadline;
    }

    /**
     * Returns whether this member is Raft leader and a quorum has acknowledged it so recently that
     * no other leader can exist.
     */
    public boolean isConfirmedRaftLeader() {
        long quorumDeadline = consensus.quorumDeadlineNanos();
        return consensus.leading() && time.monotonicNanos() <= quorumDeadline;
    }

    public boolean diskResponds() {
        long diskDeadline = consensus.diskDeadlineNanos();
        return time.monotonicNanos() <= diskDeadline;
    }
}
