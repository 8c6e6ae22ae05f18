package org.pdtoolkit.schedule.recovery;

import java.util.List;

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
        STORE_CONNECTED,
        /** Stores without a record exist, and were not declared failed. */
        STORES_UNREGISTERED,
        /** No TiKV store would remain Up. */
        NO_SURVIVOR
    }

    private final Problem problem;
    private final String stores;

    RecoveryRefused(Problem problem, long storeId) {
        this(problem, List.of(storeId));
    }

    RecoveryRefused(Problem problem, List<Long> storeIds) {
        super(problem + " " + PlanFormatter.ids(storeIds));
        this.problem = problem;
        this.stores = PlanFormatter.ids(storeIds);
    }

    public Problem problem() {
        return problem;
    }

    /** Returns the ids of the stores concerned, separated by commas; "0" if there are none. */
    public String stores() {
        return stores;
    }
}
