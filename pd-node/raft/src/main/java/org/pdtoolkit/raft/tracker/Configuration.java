package org.pdtoolkit.raft.tracker;

import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.quorum.JointConfig;

/**
 * The voters and learners of a group.
 *
 * <p>Invariants: no learner is an incoming or outgoing voter; {@code learnersNext} is a subset of
 * the outgoing voters; {@code learnersNext} and {@code autoLeave} are only set in a joint
 * configuration.
 *
 * @param learnersNext outgoing voters that become learners on leaving the joint configuration
 * @param autoLeave whether the leader leaves the joint configuration automatically
 */
public record Configuration(
        JointConfig voters, IdSet learners, IdSet learnersNext, boolean autoLeave) {
    public static final Configuration EMPTY =
            new Configuration(JointConfig.EMPTY, IdSet.EMPTY, IdSet.EMPTY, false);

    public boolean isJoint() {
        return voters.isJoint();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("voters=").append(voters);
        if (!learners.isEmpty()) {
            text.append(" learners=").append(learners);
        }
        if (!learnersNext.isEmpty()) {
            text.append(" learners_next=").append(learnersNext);
        }
        if (autoLeave) {
            text.append(" autoleave");
        }
        return text.toString();
    }
}
