package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.store.Store;

/**
 * A store with one kind of load, as it is and as it will be when all moves are through.
 *
 * @param current as its heartbeats say
 * @param future with what was moved and is not in its heartbeats yet
 * @param least the lower one of both: what it surely has to give
 * @param most the higher one of both: what it surely has already
 * @param hotPeers how many it has now
 * @param pendingPeers how many are on their way, in or out
 * @param average of all stores that are compared with it
 * @param deviation of them, as a part of the average
 */
record HotStore(
        Store store,
        Loads current,
        Loads future,
        Loads least,
        Loads most,
        int hotPeers,
        double pendingPeers,
        HotCandidates candidates,
        Loads average,
        Loads deviation) {

    /** A peer with its loads, which are worth computing once only. */
    record Candidate(HotPeer peer, Loads loads) {}

    long id() {
        return store.id();
    }

    /** What is on its way, in or out. */
    double pending(Dimension dimension) {
        return most.of(dimension) - least.of(dimension);
    }
}
