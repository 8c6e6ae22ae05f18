package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.store.Store;

/**
 * Receives the outcomes of scatter attempts, for metrics.
 *
 * <p>Called on the "regions" thread; implementations must not block.
 */
public interface ScatterListener {
    ScatterListener NONE = end -> {};

    /** The outcome of one scatter attempt. */
    enum ScatterOutcome {
        /** An operator was created. */
        MOVES,
        /** The region needs no move. */
        STAYS,
        /** The operator could not be created. */
        FAILS,
        /** A scatter operator of the same group is already running. */
        RUNS,
        /** Another operator of equal or higher priority is running. */
        BUSY,
        UNKNOWN,
        NOT_REPLICATED,
        LEADERLESS,
        HOT,
        /** The region is not scattered, because it belongs to an affinity group. */
        BOUND
    }

    void ended(ScatterOutcome end);

    /**
     * Called when a client's scatter request assigns a peer to the store.
     *
     * @param leads true for the leader assignment, which is reported separately from the peer
     */
    default void placed(Store store, boolean leads) {}
}
