package org.pdtoolkit.raft;

import java.util.Objects;

/** Signals that the Raft core rejected an input. The core's state is unchanged. */
public final class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reason for the rejection. */
    public enum Kind {
        /**
         * There is no leader, a leader transfer is in progress, or the size limit for uncommitted
         * entries is reached. Retry later.
         */
        PROPOSAL_DROPPED("raft proposal dropped"),
        /** A local-only message type arrived from the network. */
        STEP_LOCAL_MESSAGE("raft: cannot step raft local message"),
        /** A response came from a node that is not in the group. */
        STEP_PEER_NOT_FOUND("raft: cannot step as peer not found");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Kind kind;

    public RaftException(Kind kind) {
        // No stack trace, because this is expected and frequent, for example without a leader.
        super(Objects.requireNonNull(kind, "kind").text, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
