package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * A scheduler that decides by itself to evict the leaders of one store, and persists that decision.
 *
 * <p>A new PD leader starts the default schedulers before loading their configurations, so the
 * persisted list applies until the scheduler first runs. After that, the list in memory is newer,
 * and a configuration change must not overwrite it with the persisted one.
 */
abstract class AutomaticEviction implements Scheduler {
    final Cluster cluster;
    final LeaderEviction eviction;

    /** The id of the evicted store, or 0 if there is none. */
    long evicted;

    private final OperatorController operators;
    private boolean started;
    private boolean running;

    AutomaticEviction(Cluster cluster, OperatorController operators) {
        this.cluster = cluster;
        this.operators = operators;
        eviction = new LeaderEviction(cluster, operators, name());
    }

    /** Applies the scheduler's evictions to the stores. */
    abstract void mark();

    /**
     * Restores the persisted list of evicted stores by running {@code fromRecord}. Does nothing
     * once the scheduler has run, because its in-memory list is then newer.
     */
    void restore(Runnable fromRecord) {
        if (!running) {
            fromRecord.run();
            if (started) {
                mark();
            }
        }
    }

    @Override
    public void start() {
        started = true;
        mark();
    }

    @Override
    public void stop() {
        evicted = 0;
        mark();
    }

    @Override
    public boolean limitReached() {
        return evicted != 0 && ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Object apiConfig() {
        return config();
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
