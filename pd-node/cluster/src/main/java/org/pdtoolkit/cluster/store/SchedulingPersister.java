package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.rule.AffinityRecords;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.cluster.StoreLifecycle;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * Persists the changes that scheduling makes on its own: store state transitions, scheduler
 * configurations, expired label rules and maintenance, and affinity groups. A store transition
 * whose write fails is detected again on a later call.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class SchedulingPersister {
    private static final Logger LOG = LogManager.getLogger(SchedulingPersister.class);

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    /**
     * For each store that cannot yet change from Offline to Tombstone, the reason that was last
     * logged. Accessed only by the "regions" thread.
     */
    private Map<Long, DrainCheck.Result> held = Map.of();

    public SchedulingPersister(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    /**
     * Persists due store state transitions. Call about once a second; the stores are checked every
     * {@link StoreLifecycle#TICK_MILLIS}.
     */
    public CompletableFuture<Void> stores() {
        return cluster.change(this::stores)
                .thenCompose(expired -> cluster.change(state -> forget(expired)));
    }

    /** Deletes tombstones. That creates keys, so a full KV store refuses only this write. */
    private Change<Void> forget(List<Long> expired) {
        Change.Writes writes = new Change.Writes();
        expired.stream()
                .filter(stores::removed)
                .forEach(id -> StoreRecords.delete(writes, cluster.records(), stores.stored(id)));
        return writes.returning(null);
    }

    /** Persists that the wait for the stores whose records a recovery may have lost is over. */
    public CompletableFuture<Void> storesHeard() {
        return cluster.change(state -> RecoveredRecords.markStoresHeard(cluster.records(), state));
    }

    /** Returns the transitions, with the ids of the expired tombstones as the result. */
    private Change<List<Long>> stores(Scheduling state) {
        List<Long> expired = new ArrayList<>();
        if (!state.storeLifecycle().due()) {
            return Change.none(expired);
        }
        List<StoreLifecycle.Due> due =
                state.storeLifecycle()
                        .tick(state.patrol().prepared(), state.patrol().lastRoundMillis());
        logHeld(state);
        Change.Writes writes = new Change.Writes();
        ConfigDocument before = ConfigDocument.of(cluster.records());
        ConfigDocument config = before;
        for (StoreLifecycle.Due one : due) {
            Store store = stores.stored(one.storeId());
            switch (one.step()) {
                case SERVE -> put(writes, moved(store, StoreState.Up, NodeState.Serving));
                case BURY -> {
                    Store gone = moved(store, StoreState.Tombstone, NodeState.Removed);
                    put(writes, gone);
                    config = config.withStoreLimit(store.getId(), null);
                    config = StoreRegistration.withVersion(config, stores, gone);
                }
                case FORGET -> expired.add(store.getId());
            }
        }
        StoreRecords.updateDownMarkers(state.cluster(), cluster.records(), writes);
        if (config != before) {
            writes.put(KeyPath.CONFIG, config.encode());
        }
        return writes.returning(expired);
    }

    /**
     * Logs why an Offline store with no known peers has not become Tombstone yet. Each reason is
     * logged only once.
     */
    private void logHeld(Scheduling state) {
        Map<Long, DrainCheck.Result> before = held;
        held = state.storeLifecycle().held();
        held.forEach((id, reason) -> {
            if (reason == before.get(id)) {
                return;
            }
            if (reason == DrainCheck.Result.REPORTS_REGIONS) {
                LOG.warn(
                        "store {} stays Offline because its heartbeat still"
                                + " reports region_count={}, although no known region has"
                                + " a peer on it; the store becomes Tombstone when the"
                                + " count reaches 0 or after the store is stopped",
                        Long.toUnsignedString(id),
                        stores.stats(id).getRegionCount());
            } else if (reason == DrainCheck.Result.CACHE_INCOMPLETE) {
                LOG.warn(
                        "store {} stays Offline because PD cannot verify that it"
                                + " is empty: the store has not confirmed it, and region"
                                + " heartbeats do not cover all keys yet ({} of {} known"
                                + " regions have sent one to this PD leader); start the"
                                + " store, or check for range holes and regions without a"
                                + " leader",
                        Long.toUnsignedString(id),
                        state.cluster().regions().reported(),
                        state.cluster().regions().size());
            }
        });
    }

    private static Store moved(Store store, StoreState state, NodeState nodeState) {
        return store.toBuilder().setState(state).setNodeState(nodeState).build();
    }

    private static void put(Change.Writes writes, Store store) {
        writes.put(KeyPath.storePath(store.getId()), Bytes.wrap(store.toByteArray()));
    }

    /**
     * Persists changes to label rules, maintenance, schedulers and affinity groups. Call often: a
     * change that is not yet persisted is lost if this member loses the PD leadership.
     */
    public CompletableFuture<Void> persistChanges() {
        return cluster.change(state -> {
            Change.Writes writes = new Change.Writes();
            LabelRecords.removeExpired(state.cluster(), writes);
            MaintenanceRecords.removeObsolete(state.cluster(), cluster.records(), writes);
            putChangedSchedulers(state, writes);
            return AffinityRecords.write(state.cluster().affinity().unstored(), writes)
                    .returning(null);
        });
    }

    /**
     * Writes the scheduler configurations whose encoding differs from the stored record. Parsing
     * changes the types of numbers, so a scheduler may report an unchanged configuration.
     */
    private void putChangedSchedulers(Scheduling state, Change.Writes writes) {
        Change.Writes all =
                SchedulerRecords.writes(state.schedulers().takeChanges(), new Change.Writes());
        all.returning(null)
                .writes()
                .forEach((path, value) -> {
                    if (!value.equals(Optional.ofNullable(cluster.records().get(path)))) {
                        value.ifPresentOrElse(
                                bytes -> writes.put(path, bytes), () -> writes.delete(path));
                    }
                });
    }
}
