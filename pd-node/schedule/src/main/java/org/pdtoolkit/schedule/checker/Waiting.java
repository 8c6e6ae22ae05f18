package org.pdtoolkit.schedule.checker;

/** Receives the regions that a checker cannot repair now. */
interface Waiting {
    /**
     * Queues the region for a recheck on every tick for a limited time, because a store will soon
     * be available.
     */
    void soon(long regionId);

    /** Records that no suitable store exists, so the region must wait for a cluster change. */
    void forStores(long regionId);

    /** Records that the region no longer waits for a store. */
    void noLonger(long regionId);
}
