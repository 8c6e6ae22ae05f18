package org.pdtoolkit.schedule.checker;

/** Receives the regions that a checker cannot repair now. */
interface RecheckQueue {
    /**
     * Queues the region for a recheck on every tick for a limited time, because a store will soon
     * be available.
     */
    void recheckSoon(long regionId);

    /** Records that no suitable store exists, so the region must wait for a cluster change. */
    void waitForStore(long regionId);

    /** Records that the region no longer waits for a store. */
    void stopWaiting(long regionId);
}
