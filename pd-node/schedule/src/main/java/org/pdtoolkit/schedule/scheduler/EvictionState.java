package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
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
     * Returns the stores that run and are meant to lead. The last heartbeat of any other store is
     * outdated or irrelevant, and must not keep a scheduler from evicting one of these.
     */
    static List<Store> serving(Cluster cluster) {
        return cluster.stores().all().stream()
                .filter(store -> isServing(cluster, store.id()))
                .toList();
    }

    /** Like {@link #serving}, but without TiFlash, which has no leaders to evict. */
    static List<Store> servingTikv(Cluster cluster) {
        return serving(cluster).stream().filter(store -> !store.info().tiflash()).toList();
    }

    static boolean isServing(Cluster cluster, long storeId) {
        StoreAssessment store = cluster.assess(storeId);
        return !store.absent() && !store.is(State.LEAVING) && !store.is(State.MAINTENANCE);
    }

    /**
     * Returns whether the store has sent a heartbeat to this PD leader. Until then its slow scores
     * are zero, which does not prove that it has recovered.
     */
    static boolean reported(Store store) {
        return store.stats() != StoreStats.NONE;
    }
}
