package org.pdtoolkit.placement;

/** Error codes of the placement layer. The error catalogue maps them to wire messages. */
public enum PlacementError {
    /** This member is not the serving PD leader. */
    NOT_LEADER,
    /** The leader's lease expired or its fence check failed during the request. */
    NOT_LEADER_ANYMORE,
    /**
     * This member is leader, but the timestamp window is not persisted yet. Retry after a delay.
     */
    TSO_NOT_READY,
    /**
     * The logical part is exhausted and the physical part has reached the persisted window. Retry.
     */
    TSO_EXHAUSTED,
    /** The count is 0, or exceeds 2^18 or the lower limit that applies with a Local TSO suffix. */
    TSO_COUNT_INVALID,
    /** Local TSO allocators exist, so a global timestamp must be synchronized with them. */
    TSO_SHARED,
    /** Synchronization with the Local TSO allocators timed out. Retry. */
    TSO_NOT_AGREED,
    /** No member has registered the datacentre, or Local TSO is disabled. */
    DATACENTRE_NOT_FOUND,
    /** This member is not the Local TSO allocator of the datacentre. */
    NOT_ALLOCATOR,
    /** There is no suffix left for another datacentre. */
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
