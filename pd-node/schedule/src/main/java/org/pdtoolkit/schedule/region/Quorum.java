package org.pdtoolkit.schedule.region;

import java.util.List;
import java.util.function.IntPredicate;

/** Raft's quorum rule for the peers of a region. */
public final class Quorum {
    private Quorum() {}

    /**
     * Returns whether the available peers can commit a write. The joint state requires a majority
     * of both the old and the new voters. Witnesses vote; learners do not.
     *
     * @param available tests a peer by its index in {@code peers}
     */
    public static boolean holds(List<Peer> peers, IntPredicate available) {
        // Each margin is the number of available voters minus the number of unavailable voters.
        int oldMargin = 0;
        int newMargin = 0;
        for (int i = 0; i < peers.size(); i++) {
            PeerRole role = peers.get(i).role();
            if (role != PeerRole.LEARNER) {
                int vote = available.test(i) ? 1 : -1;
                oldMargin += role == PeerRole.INCOMING_VOTER ? 0 : vote;
                newMargin += role == PeerRole.DEMOTING_VOTER ? 0 : vote;
            }
        }
        return oldMargin > 0 && newMargin > 0;
    }

    /**
     * Returns whether the region can serve requests: it has a quorum, and an available voter that
     * is not a witness and so has the data.
     */
    public static boolean serves(List<Peer> peers, IntPredicate available) {
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            if (!peer.isLearner() && !peer.witness() && available.test(i)) {
                return holds(peers, available);
            }
        }
        return false;
    }
}
