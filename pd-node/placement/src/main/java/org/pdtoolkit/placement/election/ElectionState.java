package org.pdtoolkit.placement.election;

import java.util.List;

/** The states of {@link LeaderElection}, and the transitions between them. */
enum ElectionState {
    /** Not started, or stopped. */
    STOPPED,
    /** Waiting before a retry. */
    PAUSING,
    /** Reading the leader key. */
    SEEKING,
    /** Not Raft leader; watching the leader key. */
    FOLLOWING,
    /** Deleting a stale leader key. */
    CLEARING,
    /** Acquiring the leader key. */
    CAMPAIGNING,
    /** Holding the leader key and starting the leader services. */
    ENTERING,
    /** Serving as PD leader. */
    LEADING,
    /** Transferring Raft leadership to another member. */
    HANDING_OVER;

    /** Returns whether the member holds the leader key in this state. */
    boolean hasTerm() {
        return this == ENTERING || this == LEADING;
    }

    /** Returns whether the loop may enter this state from {@code previous}. */
    boolean mayFollow(ElectionState previous) {
        return switch (this) {
            case STOPPED, PAUSING, SEEKING -> true;
            case FOLLOWING -> previous.isOneOf(SEEKING, FOLLOWING, CLEARING, HANDING_OVER);
            case CLEARING -> previous == SEEKING;
            case CAMPAIGNING ->
                    previous.isOneOf(PAUSING, SEEKING, FOLLOWING, CLEARING, CAMPAIGNING);
            case ENTERING -> previous == CAMPAIGNING;
            case LEADING -> previous == ENTERING;
            case HANDING_OVER -> !previous.isOneOf(STOPPED, HANDING_OVER);
        };
    }

    private boolean isOneOf(ElectionState... states) {
        return List.of(states).contains(this);
    }
}
