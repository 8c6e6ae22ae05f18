package org.pdtoolkit.raft.quorum;

/**
 * The voters of a group. During a membership change there are two sets, and a decision needs a
 * majority of each (thesis 4.3).
 *
 * @param incoming the current voters, or the new voters in a joint configuration
 * @param outgoing the old voters; empty unless the configuration is joint
 */
public record JointConfig(IdSet incoming, IdSet outgoing) {
    public static final JointConfig EMPTY = new JointConfig(IdSet.EMPTY, IdSet.EMPTY);

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether {@code id} is an incoming or outgoing voter. */
    public boolean contains(long id) {
        return incoming.contains(id) || outgoing.contains(id);
    }

    /** Returns the union of the incoming and outgoing voters. */
    public IdSet all() {
        return incoming.union(outgoing);
    }

    /** Returns the highest index that a majority of each voter set has acknowledged. */
    public long committedIndex(AckedIndex acked) {
        return Math.min(
                Majority.committedIndex(incoming, acked), Majority.committedIndex(outgoing, acked));
    }

    /** Returns WON if both majorities granted, LOST if either rejected, and otherwise PENDING. */
    public VoteResult voteResult(Ballot ballot) {
        VoteResult first = Majority.voteResult(incoming, ballot);
        VoteResult second = Majority.voteResult(outgoing, ballot);
        if (first == second) {
            return first;
        }
        return first == VoteResult.LOST || second == VoteResult.LOST
                ? VoteResult.LOST
                : VoteResult.PENDING;
    }

    /** Returns {@code (1 2 3)}, or {@code (incoming)&&(outgoing)} for a joint configuration. */
    @Override
    public String toString() {
        return isJoint() ? incoming + "&&" + outgoing : incoming.toString();
    }
}
