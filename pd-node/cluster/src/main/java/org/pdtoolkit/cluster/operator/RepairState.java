package org.pdtoolkit.cluster.operator;

/** What PD does about a region that needs repair. The names are part of the HTTP API. */
public enum RepairState {
    /** PD cannot repair the region until an administrator acts. */
    BLOCKED,
    /** PD does nothing yet, because a peer or a store may come back. */
    WAITING,
    /** The checkers create an operator as soon as the limits allow. */
    QUEUED,
    RUNNING,
    /** Only the leader is misplaced, and returns when a store maintenance ends. */
    DEFERRED
}
