package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreKind;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * Administrative changes to stores: removal, labels, weights and limits. A future fails with an
 * {@link ApiException} if the change is not allowed.
 *
 * <p>Source: {@code RemoveStore}, {@code UpStore} and their neighbours in PD's {@code
 * server/cluster/cluster.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreChanges {

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    public StoreChanges(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    /**
     * Marks the store that has just bootstrapped the cluster as newly registered. Stores loaded
     * from storage are normally assumed to have sent heartbeats to an earlier PD leader, but this
     * store cannot have.
     */
    public CompletableFuture<Void> markFirstStore(long id) {
        CompletableFuture<Void> marked =
                cluster.query(state -> {
                    Optional.ofNullable(state.cluster().stores().get(id))
                            .ifPresent(store -> store.markNew());
                    return null;
                });
        // Ignore a failure: the bootstrap has succeeded even if this member has since lost the
        // leadership.
        return marked.exceptionally(notLeader -> null);
    }

    private Store present(long id) {
        Store store = stores.stored(id);
        if (store == null) {
            throw new ApiException(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
        }
        return store;
    }

    /**
     * Sets a store Offline. Its peers are moved away, and it then becomes Tombstone.
     *
     * @param destroyed whether the store's data is permanently lost; if true, the store must be
     *     silent, but enough stores need not remain
     */
    public CompletableFuture<Void> remove(long id, boolean destroyed) {
        // A full KV store takes no new key, and must not prevent the removal.
        return cluster.change(state -> remove(state, id, destroyed, true))
                .exceptionallyCompose(failure ->
                        isQuotaExceeded(failure)
                                ? cluster.change(state -> remove(state, id, destroyed, false))
                                : CompletableFuture.failedFuture(failure));
    }

    private static boolean isQuotaExceeded(Throwable failure) {
        return KvException.unwrapped(failure) instanceof PlacementException refused
                && refused.getCause() instanceof KvException full
                && full.error() == KvError.NO_SPACE;
    }

    private Change<Void> remove(Scheduling state, long id, boolean destroyed, boolean saveLimit) {
        Store store = present(id);
        boolean offline = store.getState() == StoreState.Offline;
        if (offline && store.getPhysicallyDestroyed() == destroyed) {
            return Change.none(null);
        }
        refuseIfGone(store);
        if (destroyed && !state.cluster().stores().get(id).silent(state.cluster().now())) {
            throw new ApiException(RequestErrors.STORE_NOT_SILENT, Long.toUnsignedString(id));
        }
        if (!offline && !destroyed) {
            checkRemainingStores(state, id);
        }
        StoreLimit before = limitOf(store);
        Store removing =
                store.toBuilder()
                        .setState(StoreState.Offline)
                        .setNodeState(NodeState.Removing)
                        .setPhysicallyDestroyed(destroyed)
                        .build();
        Change.Writes writes =
                save(removing, new StoreLimit(before.addPeer(), StoreLimitConfig.UNLIMITED));
        if (!offline && saveLimit) {
            LimitsBeforeRemoval.put(id, before, writes);
        }
        return writes.returning(null);
    }

    /**
     * Persists a store's metadata. Also rewrites the stored configuration, but only if its store
     * limit entries change.
     */
    private Change.Writes save(Store store, StoreLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimitConfig limits = new StoreLimitConfig(config);
        long id = store.getId();
        // Pass all stores, not only this one, so that a single write drops every redundant store
        // limit entry that an earlier release has stored.
        List<StoreInfo> all =
                stores.all().stream()
                        .map(other -> StoreRecords.info(other.getId() == id ? store : other))
                        .toList();
        return configWrites(
                        config, limits.with(all, one -> one.id() == id ? limit : limits.of(one)))
                .put(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
    }

    private StoreLimit limitOf(Store store) {
        return new StoreLimitConfig(ConfigDocument.of(cluster.records()))
                .of(StoreRecords.info(store));
    }

    private static void refuseIfGone(Store store) {
        String id = Long.toUnsignedString(store.getId());
        if (StoreDirectory.removed(store)) {
            throw new ApiException(RequestErrors.STORE_GONE, id);
        }
        if (store.getPhysicallyDestroyed()) {
            throw new ApiException(RequestErrors.STORE_DESTROYED, id);
        }
    }

    /**
     * Checks that the other stores can hold all replicas, and that at least one accepts leaders.
     */
    private void checkRemainingStores(Scheduling state, long id) {
        org.pdtoolkit.schedule.store.Store leaving = state.cluster().stores().get(id);
        if (leaving.info().tiflash()) {
            return;
        }
        // As in PD, the eviction of a slow store does not count, because it ends by itself.
        String evictLeader = SchedulerType.EVICT_LEADER.text();
        Map<?, ?> evicted =
                state.schedulers().names().contains(evictLeader)
                        ? (Map<?, ?>)
                                state.schedulers().get(evictLeader).config().get("store-id-ranges")
                        : Map.of();
        int others = 0;
        int leading = 0;
        for (org.pdtoolkit.schedule.store.Store store : state.cluster().stores().all()) {
            if (store.id() != id && store.up() && !store.info().tiflash()) {
                others++;
                leading +=
                        evicted.containsKey(Long.toUnsignedString(store.id()))
                                        || store.inMaintenance()
                                ? 0
                                : 1;
            }
        }
        long wanted = state.cluster().settings().count(Setting.MAX_REPLICAS);
        String text = Long.toUnsignedString(id);
        if (others < wanted) {
            throw new ApiException(RequestErrors.STORES_NOT_ENOUGH, text, others, wanted);
        }
        if (leading == 0) {
            throw new ApiException(RequestErrors.NO_STORE_FOR_LEADERS, text);
        }
    }

    /** Sets an Offline store Up again, and restores its limit. */
    public CompletableFuture<Void> cancelRemoval(long id) {
        return cluster.change(state -> up(id));
    }

    private Change<Void> up(long id) {
        Store store = present(id);
        refuseIfGone(store);
        if (store.getState() == StoreState.Up) {
            return Change.none(null);
        }
        Store serving =
                store.toBuilder().setState(StoreState.Up).setNodeState(NodeState.Serving).build();
        Change.Writes writes =
                save(
                        serving,
                        LimitsBeforeRemoval.get(cluster.records(), id)
                                .orElseGet(() -> withDefaultRemoveRate(store)));
        LimitsBeforeRemoval.delete(cluster.records(), id, writes);
        return writes.returning(null);
    }

    /** Returns an Offline store's limit, with the default in place of the rate that was lifted. */
    private StoreLimit withDefaultRemoveRate(Store store) {
        StoreLimit now = limitOf(store);
        StoreLimit usual =
                new StoreLimitConfig(ConfigDocument.of(cluster.records()))
                        .engineDefault(StoreRecords.info(store));
        return now.removePeer() == StoreLimitConfig.UNLIMITED
                ? new StoreLimit(now.addPeer(), usual.removePeer())
                : now;
    }

    /**
     * Sets labels; an empty value deletes a label.
     *
     * @param replace whether to delete all other labels except {@code engine}
     */
    public CompletableFuture<Void> setLabels(long id, Map<String, String> labels, boolean replace) {
        return cluster.change(state -> label(state, id, labels, replace));
    }

    private Change<Void> label(Scheduling state, long id, Map<String, String> set, boolean only) {
        List<StoreLabel> added = new ArrayList<>();
        set.forEach((key, value) ->
                added.add(StoreLabel.newBuilder().setKey(key).setValue(value).build()));
        Store store = known(id);
        List<StoreLabel> kept = store.getLabelsList();
        if (only) {
            kept =
                    kept.stream()
                            .filter(label -> label.getKey().equals(StoreKind.ENGINE_LABEL))
                            .toList();
        }
        return labelled(state, store, StoreRegistration.mergedLabels(kept, added));
    }

    private Store known(long id) {
        Store store = stores.stored(id);
        if (store == null) {
            throw new ApiException(RequestErrors.STORE_INVALID_ID, Long.toUnsignedString(id));
        }
        return store;
    }

    private Change<Void> labelled(Scheduling state, Store store, List<StoreLabel> labels) {
        Store changed = store.toBuilder().clearLabels().addAllLabels(labels).build();
        StoreRegistration.checkLabels(changed, state.cluster().settings());
        return save(changed, limitOf(store)).returning(null);
    }

    /** Deletes a label; fails if the store does not have it. */
    public CompletableFuture<Void> deleteLabel(long id, String key) {
        return cluster.change(state -> unlabel(state, id, key));
    }

    private Change<Void> unlabel(Scheduling state, long id, String key) {
        Store store = known(id);
        List<StoreLabel> left =
                store.getLabelsList().stream()
                        .filter(label -> !label.getKey().equals(key))
                        .toList();
        if (left.size() == store.getLabelsCount()) {
            throw new ApiException(RequestErrors.LABEL_MISSING, key);
        }
        return labelled(state, store, left);
    }

    /** Sets the weights that scale the store's share of leaders and of regions. */
    public CompletableFuture<Void> setWeights(long id, double leaders, double regions) {
        return cluster.change(state -> weigh(id, leaders, regions));
    }

    private Change<Void> weigh(long id, double leaders, double regions) {
        checkExists(id);
        return new Change.Writes()
                .put(KeyPath.storeWeightPath(id, true), Bytes.utf8(String.valueOf(leaders)))
                .put(KeyPath.storeWeightPath(id, false), Bytes.utf8(String.valueOf(regions)))
                .returning(null);
    }

    /** Throws an {@link ApiException} if the store is unknown. */
    public void checkExists(long id) {
        if (!stores.contains(id)) {
            throw new ApiException(RequestErrors.STORE_UNKNOWN, Long.toUnsignedString(id));
        }
    }

    /** Limits to set, in peers per minute. A null component keeps its current value. */
    public record NewLimit(Double addPeer, Double removePeer) {
        private StoreLimit applyTo(StoreLimit old) {
            return new StoreLimit(
                    addPeer == null ? old.addPeer() : addPeer,
                    removePeer == null ? old.removePeer() : removePeer);
        }
    }

    /**
     * Checks that the v1 store limits (peers per minute) are in use.
     *
     * @param attempt "get" or "set", for the error message
     * @throws ApiException if {@code store-limit-version} is not v1
     */
    public void checkLimitVersion(String attempt) {
        String version = ConfigDocument.of(cluster.records()).get(ScheduleRows.STORE_LIMIT_VERSION);
        if (!version.equals("v1")) {
            throw new ApiException(RequestErrors.LIMIT_VERSION, version, attempt);
        }
    }

    /** Sets the limit of one store. */
    public CompletableFuture<Void> setLimit(long id, NewLimit limit) {
        return cluster.change(state -> {
            checkExists(id);
            return limited(List.of(id), limit);
        });
    }

    /** Sets the limit of the stores that have at least one of the labels. */
    public CompletableFuture<Void> setLimits(Map<String, String> labels, NewLimit limit) {
        return cluster.change(state -> limit(labels, limit));
    }

    private Change<Void> limit(Map<String, String> labels, NewLimit limit) {
        List<Long> ids = new ArrayList<>();
        for (Store store : stores.all()) {
            boolean labelled =
                    store.getLabelsList().stream()
                            .anyMatch(label -> label.getValue().equals(labels.get(label.getKey())));
            String engine = StoreRecords.info(store).selectorLabel(StoreKind.ENGINE_LABEL);
            if (labelled || engine.equals(labels.get(StoreKind.ENGINE_LABEL))) {
                ids.add(store.getId());
            }
        }
        return limited(ids, limit);
    }

    private Change<Void> limited(Collection<Long> ids, NewLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimitConfig limits = new StoreLimitConfig(config);
        List<StoreInfo> limited = ids.stream().map(stores::stored).map(StoreRecords::info).toList();
        ConfigDocument changed =
                limits.with(
                        limited,
                        store ->
                                limit.applyTo(
                                        Objects.requireNonNullElse(
                                                limits.of(store), limits.defaultLimit())));
        return configWrites(config, changed).returning(null);
    }

    private static Change.Writes configWrites(ConfigDocument before, ConfigDocument after) {
        Change.Writes writes = new Change.Writes();
        return after == before ? writes : writes.put(KeyPath.CONFIG, after.encode());
    }

    /** Sets the limit of all stores, and the default for stores that join later. */
    public CompletableFuture<Void> setAllLimits(NewLimit limit) {
        return cluster.change(state -> limitAll(limit));
    }

    private Change<Void> limitAll(NewLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimitConfig before = new StoreLimitConfig(config);
        StoreLimit byDefault = limit.applyTo(before.defaultLimit());
        StoreLimitConfig after =
                new StoreLimitConfig(
                        config.with(ScheduleRows.DEFAULT_ADD_PEER_LIMIT, byDefault.addPeer())
                                .with(
                                        ScheduleRows.DEFAULT_REMOVE_PEER_LIMIT,
                                        byDefault.removePeer()));
        List<StoreInfo> limited =
                stores.all().stream()
                        .map(StoreRecords::info)
                        .filter(store -> before.of(store) != null)
                        .toList();
        return configWrites(config, after.with(limited, store -> limit.applyTo(before.of(store))))
                .returning(null);
    }

    /** Returns the limits by store id. */
    public Map<Long, StoreLimit> limits(boolean includeTombstones) {
        ConfigDocument config =
                new StoreLimitConfig(ConfigDocument.of(cluster.records()))
                        .expanded(stores.all().stream().map(StoreRecords::info).toList());
        Map<Long, StoreLimit> limits = config.get(ScheduleRows.STORE_LIMIT);
        limits.keySet()
                .removeIf(id -> !includeTombstones && (!stores.contains(id) || stores.removed(id)));
        return limits;
    }

    /** Deletes the Tombstone stores that are proven to hold no peers; see {@link DrainCheck}. */
    public CompletableFuture<Void> removeTombstones() {
        return cluster.change(this::removeTombstones);
    }

    private Change<Void> removeTombstones(Scheduling state) {
        Map<Long, StoreLimit> forgotten = new HashMap<>();
        List<String> left = new ArrayList<>();
        DrainCheck drain = new DrainCheck(state.cluster());
        for (Store store : stores.all()) {
            long id = store.getId();
            if (!StoreDirectory.removed(store)) {
                continue;
            }
            if (drain.check(state.cluster().stores().get(id)) != DrainCheck.Result.DRAINED) {
                left.add(Long.toUnsignedString(id));
                continue;
            }
            forgotten.put(id, null);
        }
        ConfigDocument config = ConfigDocument.of(cluster.records());
        Change.Writes writes = configWrites(config, config.withStoreLimits(forgotten));
        forgotten
                .keySet()
                .forEach(id -> StoreRecords.delete(writes, cluster.records(), stores.stored(id)));
        return writes.then(done -> {
            if (!left.isEmpty()) {
                throw new ApiException(RequestErrors.TOMBSTONES_LEFT, String.join(", ", left));
            }
            return null;
        });
    }
}
