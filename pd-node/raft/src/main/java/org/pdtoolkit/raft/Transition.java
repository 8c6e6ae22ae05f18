package org.pdtoolkit.raft;

/** Whether and how a change uses joint consensus. The ordinal is the encoded value. */
public enum Transition {
    /**
     * Uses a simple change for at most one operation, otherwise behaves like {@link
     * #JOINT_IMPLICIT}.
     */
    AUTO,
    /** Enters a joint configuration, which the leader leaves automatically. */
    JOINT_IMPLICIT,
    /** Enters a joint configuration, which the application leaves by proposing an empty change. */
    JOINT_EXPLICIT;

    /** Returns the name that etcd uses in its logs. */
    String text() {
        return switch (this) {
            case AUTO -> "ConfChangeTransitionAuto";
            case JOINT_IMPLICIT -> "ConfChangeTransitionJointImplicit";
            case JOINT_EXPLICIT -> "ConfChangeTransitionJointExplicit";
        };
    }
}
