package org.pdtoolkit.pdapi.grpc;

/**
 * Declares which member serves a unary call and which preconditions apply. {@link PdChecks} checks
 * them before the handler runs, in this order: the node has started, it is the PD leader, the
 * cluster ID matches, and the cluster is bootstrapped.
 *
 * <p>Source: the first lines of each method in PD's {@code server/grpc_service.go}.
 */
public enum Access {
    /** Any member serves the call, without checking the cluster ID. The call is never forwarded. */
    ANY_MEMBER,

    /** Only the leader serves the call. */
    LEADER,

    /** Only the leader serves the call, and only after the cluster is bootstrapped. */
    BOOTSTRAPPED,

    /**
     * Like {@link #BOOTSTRAPPED}, but checks the bootstrap state before leadership. Only the leader
     * regards the cluster as bootstrapped, so a follower responds with NOT_BOOTSTRAPPED and does
     * not forward the call.
     */
    BOOTSTRAPPED_FIRST,

    /**
     * Like {@link #BOOTSTRAPPED}, but a follower serves the call from its cache if the client
     * allows it. The handler calls {@link PdChecks#serving} to find out whether it runs on the
     * leader or on a follower.
     */
    BOOTSTRAPPED_OR_FOLLOWER
}
