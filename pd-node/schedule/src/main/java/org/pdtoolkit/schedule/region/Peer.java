package org.pdtoolkit.schedule.region;

import java.util.Objects;

/**
 * One replica of a region.
 *
 * @param id the unsigned peer id, unique in the cluster
 * @param storeId the unsigned id of the store that holds the peer
 * @param witness whether the peer keeps only the Raft log and no data
 */
public record Peer(long id, long storeId, PeerRole role, boolean witness) {
    public Peer {
        Objects.requireNonNull(role, "role");
    }

    public static Peer voter(long id, long storeId) {
        return new Peer(id, storeId, PeerRole.VOTER, false);
    }

    public static Peer learner(long id, long storeId) {
        return new Peer(id, storeId, PeerRole.LEARNER, false);
    }

    public boolean isLearner() {
        return role == PeerRole.LEARNER;
    }

    /** Returns whether the peer's role allows it to be the leader. */
    public boolean canLead() {
        return !isLearner() && role != PeerRole.DEMOTING_VOTER && !witness;
    }

    public Peer as(PeerRole newRole) {
        return new Peer(id, storeId, newRole, witness);
    }
}
