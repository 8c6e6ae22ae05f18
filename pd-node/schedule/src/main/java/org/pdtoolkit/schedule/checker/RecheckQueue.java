package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Receives the regions that a checker cannot repair now. */
interface RecheckQueue {
    /**
     * Queues the region for a recheck on every tick for a limited time, because a store will soon
     * be available.
     */
    void recheckSoon(long regionId);

    /**
     * Returns whether the remove-peer limit of the peer's store allows a replacement now. If not,
     * reports that to {@code trail} and queues the region.
     */
    boolean mayRemove(Region region, Peer peer, String checker, DiagnosisListener trail);

    /** Records that no suitable store exists, so the region must wait for a cluster change. */
    void waitForStore(long regionId);

    /** Records that the region no longer waits for a store. */
    void stopWaiting(long regionId);
}
