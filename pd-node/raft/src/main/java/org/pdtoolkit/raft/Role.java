package org.pdtoolkit.raft;

/** A node's current role in its group. */
public enum Role {
    FOLLOWER,
    /** A node in the pre-vote phase, which has not raised its term yet (thesis 9.6). */
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
