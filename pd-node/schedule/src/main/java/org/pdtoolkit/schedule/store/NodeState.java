package org.pdtoolkit.schedule.store;

/** The life cycle state of a store. The order matches metapb.NodeState. */
public enum NodeState {
    /** The store is new. Scheduling treats it as serving. */
    PREPARING,
    SERVING,
    /** The store's peers are being moved to other stores. */
    REMOVING,
    /** The store holds no peers and can never rejoin. */
    REMOVED
}
