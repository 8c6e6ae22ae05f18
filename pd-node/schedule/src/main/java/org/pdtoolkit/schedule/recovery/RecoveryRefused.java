package org.pdtoolkit.schedule.recovery;

/** A request that does not fit the cluster as it is. */
public final class RecoveryRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What is wrong. */
    public enum Problem {
        RUNNING,
        NOT_RUNNING,
        NO_STORE,
        STORE_UNKNOWN,
        /** The store sends heartbeats, or this leader is too new to know that it does not. */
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

    /** 0: it is not about a store. */
    public long storeId() {
        return storeId;
    }
}
