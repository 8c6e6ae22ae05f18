package org.pdtoolkit.pdapi.grpc;

/**
 * Who answers a unary call, and what is checked before the call's own checks, in this order: that
 * the node has started, that it serves as PD leader, that the client means this cluster, that the
 * cluster is bootstrapped. {@link PdChecks} makes them.
 *
 * <p>Source: PD's {@code server/grpc_service.go}, the first lines of each method.
 */
public enum Access {
    /** Every member answers any client; the call is never passed on. */
    ANY_MEMBER,

    /** The leader answers. */
    LEADER,

    /** The leader answers, once a store has bootstrapped the cluster. */
    BOOTSTRAPPED,

    /**
     * The same, but that the cluster is bootstrapped is checked before everything else. The cluster
     * runs on the leader only, so a follower answers that it is not, and passes nothing on.
     */
    BOOTSTRAPPED_FIRST,

    /**
     * As {@link #BOOTSTRAPPED}, and a follower answers from what it knows if the client allows it:
     * the call asks {@link PdChecks#serving} which of the two it is.
     */
    BOOTSTRAPPED_OR_FOLLOWER
}
