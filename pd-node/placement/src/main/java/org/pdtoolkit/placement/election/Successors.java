package org.pdtoolkit.placement.election;

import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;

/**
 * Selects the target of a leader transfer.
 *
 * <p>Thread-safe; modifies no state.
 */
public final class Successors {
    private final Consensus consensus;

    public Successors(Consensus consensus) {
        this.consensus = consensus;
    }

    /**
     * Returns whether a member can become leader: a voter that has started, is responsive and
     * reaches a quorum.
     */
    public boolean electable(Member member) {
        return !member.learner()
                && !member.name().isEmpty()
                && consensus.recentlyActive(member.id())
                && consensus.reachesQuorum(member.id());
    }

    /** Returns the next electable member in id order, wrapping around, or null if there is none. */
    public Member next() {
        long self = consensus.memberId();
        Member first = null;
        for (Member member : consensus.members()) {
            if (member.id() == self || !electable(member)) {
                continue;
            }
            if (Long.compareUnsigned(member.id(), self) > 0) {
                return member;
            }
            if (first == null) {
                first = member;
            }
        }
        return first;
    }
}
