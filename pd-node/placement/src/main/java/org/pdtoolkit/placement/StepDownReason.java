package org.pdtoolkit.placement;

/** The reason why a member stepped down as PD leader. */
public enum StepDownReason {
    /** This member is no longer Raft leader in the Raft term in which it became PD leader. */
    RAFT_LEADERSHIP_LOST("raft leadership lost"),
    /** The lease no longer exists, or a Local TSO allocator did not renew it in time. */
    LEASE_LOST("leader lease lost"),
    /** The leader key was deleted, or a conditional write found that it had changed. */
    LEADER_KEY_LOST("leader key lost"),
    /** This member's disk was stalled for a full lease period. */
    DISK_STALLED("disk stalled"),
    /** Timestamps reached the persisted upper bound, and a new bound could not be persisted. */
    WINDOW_LOST("timestamp window could not be extended"),
    /** An initialization step failed after the leader key was acquired. */
    PROMOTION_FAILED("promotion failed"),
    /** Leadership is being transferred to another member. */
    HAND_OVER("handing over"),
    /** The node is shutting down. */
    STOPPING("stopping");

    private final String text;

    StepDownReason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
