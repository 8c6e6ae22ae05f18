package org.pdtoolkit.raft;

/** How a leader confirms its leadership before it serves a read. */
public enum ReadOnlyOption {
    /** Confirms leadership with one round of heartbeats to a quorum. */
    SAFE,
    /**
     * Relies on the leader lease maintained by check-quorum. Unsafe with unbounded clock drift, and
     * during a leader transfer, whose vote requests override the lease.
     */
    LEASE_BASED
}
