package org.pdtoolkit.raft;

import java.util.List;
import org.pdtoolkit.raft.tracker.ProgressState;

/**
 * A copy of a node's state, for monitoring.
 *
 * @param transferee the target of the leader transfer in progress, or 0
 * @param progress one element per node in ascending id order; empty unless this node is the leader
 */
public record Status(
        long id,
        HardState hardState,
        SoftState softState,
        long applied,
        long lastIndex,
        long transferee,
        ConfState confState,
        List<PeerProgress> progress) {
    public Status {
        progress = List.copyOf(progress);
    }

    /**
     * The leader's replication progress for one node, which may be the leader itself.
     *
     * @param match the highest index known to be replicated on the node
     * @param next the index of the next entry to send
     * @param paused whether appends to the node are paused
     * @param recentActive whether the node responded in the current or previous election timeout
     *     period
     * @param pendingSnapshot the index of the snapshot being sent, or 0
     * @param inflightCount the number of unacknowledged appends
     */
    public record PeerProgress(
            long id,
            ProgressState state,
            long match,
            long next,
            boolean learner,
            boolean paused,
            boolean recentActive,
            long pendingSnapshot,
            int inflightCount) {}
}
