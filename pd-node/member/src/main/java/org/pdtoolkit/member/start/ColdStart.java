package org.pdtoolkit.member.start;

import java.util.List;
import org.pdtoolkit.kv.group.Member;

/**
 * Determines which cluster a node with an empty data dir belongs to: from a static list, a
 * discovery service, or an existing cluster to join.
 *
 * <p>Called on the main thread, and may block.
 */
@FunctionalInterface
public interface ColdStart {
    /**
     * Returns the cluster to bootstrap or join. Called once, and only if the data dir is empty.
     *
     * @throws NodeStartException with the cause and the next step
     */
    Origin origin();

    /**
     * Called instead of {@link #origin} if the data dir already holds a member's data, so that the
     * node just restarts.
     */
    default void notNeeded() {}

    /** The cluster that a new member bootstraps or joins. */
    sealed interface Origin permits InitialCluster, Joining {}

    /**
     * A running cluster to which this member has been added. Its leader will send the data.
     *
     * @param self this member as the cluster knows it
     * @param members all members, including this one
     */
    record Joining(long clusterId, Member self, List<Member> members) implements Origin {
        public Joining {
            members = List.copyOf(members);
        }
    }
}
