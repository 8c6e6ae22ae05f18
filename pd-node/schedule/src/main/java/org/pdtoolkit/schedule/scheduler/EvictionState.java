package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Decides whether the stored evictions of a scheduler or those in memory are current.
 *
 * <p>A new leader starts the default schedulers before it has read their records, so stored
 * evictions apply until the scheduler's first round. From then on memory is ahead of the record,
 * and a change of the scheduler's settings must not bring an older eviction back.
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

    /** Runs {@code fromRecord} unless the scheduler has had a round. */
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
     * Returns whether the store has sent this leader a heartbeat. Until then its scores are zero,
     * which is no evidence that it has recovered.
     */
    static boolean reported(Store store) {
        return store.stats() != StoreStats.NONE;
    }
}
