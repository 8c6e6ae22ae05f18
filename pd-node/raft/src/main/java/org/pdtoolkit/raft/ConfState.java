package org.pdtoolkit.raft;

import java.util.List;
import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.quorum.JointConfig;
import org.pdtoolkit.raft.tracker.Configuration;

/**
 * The membership configuration as it is persisted and sent with snapshots.
 *
 * @param voters the voters; in a joint configuration, the incoming voters
 * @param votersOutgoing empty unless the configuration is joint
 * @param learnersNext outgoing voters that become learners on leaving the joint configuration
 * @param autoLeave whether the leader leaves the joint configuration automatically
 */
public record ConfState(
        List<Long> voters,
        List<Long> votersOutgoing,
        List<Long> learners,
        List<Long> learnersNext,
        boolean autoLeave) {
    public static final ConfState EMPTY =
            new ConfState(List.of(), List.of(), List.of(), List.of(), false);

    public ConfState {
        voters = List.copyOf(voters);
        votersOutgoing = List.copyOf(votersOutgoing);
        learners = List.copyOf(learners);
        learnersNext = List.copyOf(learnersNext);
    }

    /** Returns a configuration with the given voters and no learners. */
    public static ConfState ofVoters(List<Long> voters) {
        return new ConfState(voters, List.of(), List.of(), List.of(), false);
    }

    /** Returns whether {@code id} is a voter or a learner. */
    public boolean contains(long id) {
        return voters.contains(id) || votersOutgoing.contains(id) || learners.contains(id);
    }

    static ConfState of(Configuration configuration) {
        return new ConfState(
                configuration.voters().incoming().toList(),
                configuration.voters().outgoing().toList(),
                configuration.learners().toList(),
                configuration.learnersNext().toList(),
                configuration.autoLeave());
    }

    /** Converts this to a {@link Configuration}, which ignores the order of the ids. */
    Configuration toConfiguration() {
        return new Configuration(
                new JointConfig(IdSet.copyOf(voters), IdSet.copyOf(votersOutgoing)),
                IdSet.copyOf(learners),
                IdSet.copyOf(learnersNext),
                autoLeave);
    }
}
