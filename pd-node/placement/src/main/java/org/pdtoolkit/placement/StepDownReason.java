package org.pdtoolkit.placement;

/** The reason why a member stepped down as PD leader. */
public enum StepDownReason {
    /** This member no longer leads the Raft group, or leads it in another term. */
    RAFT_LEADERSHIP_LOST("raft leadership lost"),
    /** The lease was not renewed in time, or no longer exists. */
    LEASE_LOST("leader lease lost"),
    /** The leader key was deleted, or a conditional write found that it had changed. */
    LEADER_KEY_LOST("leader key lost"),
    /** This member's disk was stalled for a full lease period. */
    DISK_STALLED("disk stalled"),
    /** The timestamp window was exhausted and could not be extended. */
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
