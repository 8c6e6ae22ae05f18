package org.pdtoolkit.server.pd.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.StoreLife;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * Writes down what the cluster finds out by itself: a new store is ready, a removed one is empty, a
 * scheduler has something to remember. Whatever fails is found again the next time.
 *
 * <p>Thread: any; never blocks.
 */
public final class Upkeep {
    private static final Logger LOG = LogManager.getLogger(Upkeep.class);

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    public Upkeep(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    /** Call it about once a second; it looks at the stores every {@link StoreLife#TICK_MILLIS}. */
    public CompletableFuture<Void> stores() {
        return cluster.change(this::stores);
    }

    private Change<Void> stores(Scheduling state) {
        if (!state.storeLife().due()) {
            return Change.none(null);
        }
        List<StoreLife.Due> due =
                state.storeLife().tick(state.patrol().prepared(), state.patrol().lastRoundMillis());
        Change.Writes writes = new Change.Writes();
        ConfigDocument before = ConfigDocument.of(cluster.records());
        ConfigDocument config = before;
        for (StoreLife.Due one : due) {
            Store store = stores.stored(one.storeId());
            switch (one.step()) {
                case SERVE -> put(writes, moved(store, StoreState.Up, NodeState.Serving));
                case BURY -> {
                    Store gone = moved(store, StoreState.Tombstone, NodeState.Removed);
                    put(writes, gone);
                    config = config.withStoreLimit(store.getId(), null);
                    config = StoreRegistration.withVersion(config, stores, gone);
                }
                case FORGET -> StoreRecords.forget(writes, store.getId());
            }
            LOG.info("store {} is due to {}", one.storeId(), one.step());
        }
        if (config != before) {
            writes.put(Records.CONFIG, config.encode());
        }
        return writes.answer(null);
    }

    private static Store moved(Store store, StoreState state, NodeState nodeState) {
        return store.toBuilder().setState(state).setNodeState(nodeState).build();
    }

    private static void put(Change.Writes writes, Store store) {
        writes.put(Records.store(store.getId()), Bytes.wrap(store.toByteArray()));
    }

    /**
     * Writes what scheduling has found out by itself. Call it often: what is not written yet is
     * lost with the leadership.
     */
    public CompletableFuture<Void> findings() {
        return cluster.change(
                state -> {
                    Change.Writes writes = new Change.Writes();
                    SchedulerRecords.writes(state.schedulers().takeChanges(), writes);
                    return AffinityRecords.write(state.cluster().affinity().takeDecided(), writes)
                            .answer(null);
                });
    }
}
