package org.pdtoolkit.placement;

/** Error codes of the placement layer. The error catalogue maps them to wire messages. */
public enum PlacementError {
    /** This member is not the serving PD leader. */
    NOT_LEADER,
    /**
     * This member lost the right to serve as leader during the request: its lease expired, or its
     * quorum or disk check failed.
     */
    NOT_LEADER_ANYMORE,
    /**
     * This member is leader, but has not yet persisted its first timestamp upper bound. Retry after
     * a delay.
     */
    TSO_NOT_READY,
    /**
     * No timestamp is available: the logical counter is exhausted and the physical time has reached
     * the persisted upper bound. Retry.
     */
    TSO_EXHAUSTED,
    /**
     * The requested number of timestamps is 0 or too large. The maximum is 2^18, or less with Local
     * TSO.
     */
    TSO_COUNT_INVALID,
    /** Local TSO allocators exist, so a global timestamp must be synchronized with them. */
    TSO_SHARED,
    /** Synchronization with the Local TSO allocators timed out. Retry. */
    TSO_NOT_AGREED,
    /** No member has registered the datacentre, or Local TSO is disabled. */
    DATACENTRE_NOT_FOUND,
    /** This member is not the Local TSO allocator of the datacentre. */
    NOT_ALLOCATOR,
    /** All Local TSO timestamp suffixes are in use, so no further datacentre can register. */
    TOO_MANY_DATACENTRES,
    ALREADY_BOOTSTRAPPED,
    /** This member is leader, but the cluster is not bootstrapped yet. */
    NOT_BOOTSTRAPPED,
    /** A conditional write conflicted with another writer. */
    TXN_CONFLICT,
    ID_EXHAUSTED,
    MEMBER_NOT_FOUND,
    /** The underlying KV store failed; see the cause. */
    STORE
}
