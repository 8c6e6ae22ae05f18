package org.pdtoolkit.schedule.scheduler;

import java.util.function.Predicate;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.store.Store;

/**
 * The current and predicted load of a store, for one kind of load.
 *
 * @param current the load reported by heartbeats
 * @param future the current load plus pending moves that heartbeats do not reflect yet
 * @param least the minimum of current and future, used when the store is a source
 * @param most the maximum of current and future, used when the store is a target
 * @param steady tests whether to rely on {@code current} being the mean of a steady load
 * @param hotPeers the current number of hot peers
 * @param pendingPeers the net number of hot peers moving in or out
 * @param average the average load of the coolest {@link HotPools pool} of its hot peers
 * @param targetAverage the average load of the hottest pool whose peers it can take
 * @param deviation the standard deviation in its hot peers' pools, relative to the average
 */
record HotStore(
        Store store,
        Loads current,
        Loads future,
        Loads least,
        Loads most,
        Predicate<Dimension> steady,
        int hotPeers,
        double pendingPeers,
        HotCandidates candidates,
        Loads average,
        Loads targetAverage,
        Loads deviation) {

    /** A hot peer with its loads, cached to avoid recomputing them. */
    record Candidate(HotPeer peer, Loads loads) {}

    long id() {
        return store.id();
    }

    /** Returns the absolute pending load change in the dimension. */
    double pending(Dimension dimension) {
        return most.of(dimension) - least.of(dimension);
    }

    /**
     * Returns the pending load that {@code current} may or may not include. The mean of a steady
     * load includes none, so its {@code future} is exact.
     */
    double uncertain(Dimension dimension) {
        return steady.test(dimension) ? 0 : pending(dimension);
    }
}
