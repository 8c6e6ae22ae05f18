package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Tracks whether a scheduler's persisted evictions or its in-memory evictions are current.
 *
 * <p>A new PD leader starts the default schedulers before loading their configurations, so
 * persisted evictions apply until the scheduler's first round. After that, the in-memory state is
 * newer, and a configuration change must not restore an older eviction.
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

    /** Runs {@code fromRecord} unless the scheduler has already run a round. */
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
