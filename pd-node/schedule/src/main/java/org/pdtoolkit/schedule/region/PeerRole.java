package org.pdtoolkit.schedule.region;

/** The role of a peer in its Raft group. The order matches metapb.PeerRole. */
public enum PeerRole {
    VOTER,
    LEARNER,
    /** Becomes a voter when the joint state ends. */
    INCOMING_VOTER,
    /** Becomes a learner when the joint state ends. */
    DEMOTING_VOTER;

    /** Returns whether this role exists only in the joint state. */
    public boolean joint() {
        return this == INCOMING_VOTER || this == DEMOTING_VOTER;
    }
}
