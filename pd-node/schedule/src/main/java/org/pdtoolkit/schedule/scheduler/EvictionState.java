package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Decides whether a scheduler's list of evicted stores comes from its persisted configuration or
 * from memory.
 *
 * <p>A new PD leader starts the default schedulers before loading their configurations, so the
 * persisted list applies until the scheduler first runs. After that, the list in memory is newer,
 * and a configuration change must not overwrite it with the persisted one.
 */
final class EvictionState {
    private final Runnable markStores;
    private boolean started;
    private boolean running;

    /**
     * @param markStores applies the scheduler's evictions to the stores
     */
    EvictionState(Runnable markStores) {
        this.markStores = markStores;
    }

    /**
     * Restores the persisted list of evicted stores by running {@code fromRecord}. Does nothing
     * once the scheduler has run, because its in-memory list is then newer.
     */
    void restore(Runnable fromRecord) {
        if (!running) {
            fromRecord.run();
            if (started) {
                markStores.run();
            }
        }
    }

    void start() {
        started = true;
        markStores.run();
    }

    void beginRound() {
        running = true;
    }

    /**
     * Returns whether the store has sent a heartbeat to this PD leader. Until then its slow scores
     * are zero, which does not prove that it has recovered.
     */
    static boolean reported(Store store) {
        return store.stats() != StoreStats.NONE;
    }
}
