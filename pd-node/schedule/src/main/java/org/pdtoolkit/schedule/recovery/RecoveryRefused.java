package org.pdtoolkit.schedule.recovery;

/** Thrown when a recovery request is not valid in the cluster's current state. */
public final class RecoveryRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Problem {
        RUNNING,
        NOT_RUNNING,
        NO_STORE,
        STORE_UNKNOWN,
        /**
         * A store that was declared failed is still sending heartbeats, or the PD leader was
         * elected too recently to know that it has stopped.
         */
        STORE_CONNECTED
    }

    private final Problem problem;
    private final long storeId;

    RecoveryRefused(Problem problem, long storeId) {
        super(problem + " " + Long.toUnsignedString(storeId));
        this.problem = problem;
        this.storeId = storeId;
    }

    public Problem problem() {
        return problem;
    }

    /** Returns the store that the problem concerns, or 0 if there is none. */
    public long storeId() {
        return storeId;
    }
}
