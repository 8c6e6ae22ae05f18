package org.pdtoolkit.raft;

/** The type of a membership operation. The ordinal is the encoded value. */
public enum ChangeType {
    /** Adds the node as a voter, or promotes a learner. */
    ADD_NODE,
    /** Removes the node. Its id must never be reused. */
    REMOVE_NODE,
    /**
     * Leaves the Raft configuration unchanged. The context carries the update for the application.
     */
    UPDATE_NODE,
    /** Adds the node as a learner, or demotes a voter. */
    ADD_LEARNER_NODE;

    /** Returns the name that etcd uses in its logs. */
    String text() {
        return switch (this) {
            case ADD_NODE -> "ConfChangeAddNode";
            case REMOVE_NODE -> "ConfChangeRemoveNode";
            case UPDATE_NODE -> "ConfChangeUpdateNode";
            case ADD_LEARNER_NODE -> "ConfChangeAddLearnerNode";
        };
    }
}
