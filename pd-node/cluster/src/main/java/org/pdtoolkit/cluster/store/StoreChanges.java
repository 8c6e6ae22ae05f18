package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * What people decide about stores: whether they stay, what they are labelled, and how much they are
 * given. Every method decides for {@link PdScheduling#change} and throws a {@link Refusal} if that
 * cannot be.
 *
 * <p>Source: {@code RemoveStore}, {@code UpStore} and their neighbours in PD's {@code
 * server/cluster/cluster.go}.
 *
 * <p>Thread: "regions".
 */
public final class StoreChanges {

    private static final String ENGINE = "engine";

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    /** Of stores that are being removed: what they had before, in case they stay after all. */
    private final Map<Long, StoreLimit> limitsBefore = new ConcurrentHashMap<>();

    public StoreChanges(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    private Store present(long id) {
        Store store = stores.stored(id);
        if (store == null) {
            throw new Refusal(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
        }
        return store;
    }

    /**
     * Has all peers moved away; then the store is removed by itself.
     *
     * @param destroyed its data are gone: nothing is asked about the other stores
     */
    public Change<Void> remove(Scheduling state, long id, boolean destroyed) {
        Store store = present(id);
        boolean offline = store.getState() == StoreState.Offline;
        if (offline && store.getPhysicallyDestroyed() == destroyed) {
            return Change.none(null);
        }
        refuseIfGone(store);
        if (!offline && !destroyed) {
            checkOthers(state, id);
        }
        StoreLimit before = limitOf(store);
        if (!offline) {
            limitsBefore.put(id, before);
        }
        Store removing =
                store.toBuilder()
                        .setState(StoreState.Offline)
                        .setNodeState(NodeState.Removing)
                        .setPhysicallyDestroyed(destroyed)
                        .build();
        return save(removing, new StoreLimit(before.addPeer(), StoreLimitConfig.UNLIMITED));
    }

    /** Writes a store's record, and the config record only if the limit requires it. */
    private Change<Void> save(Store store, StoreLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimitConfig limits = new StoreLimitConfig(config);
        long id = store.getId();
        // Passing all stores drops the redundant entries of earlier releases in a single write.
        List<StoreInfo> all =
                stores.all().stream()
                        .map(other -> StoreRecords.info(other.getId() == id ? store : other))
                        .toList();
        return configWrites(
                        config, limits.with(all, one -> one.id() == id ? limit : limits.of(one)))
                .put(Records.store(id), Bytes.wrap(store.toByteArray()))
                .answer(null);
    }

    private StoreLimit limitOf(Store store) {
        return new StoreLimitConfig(ConfigDocument.of(cluster.records()))
                .of(StoreRecords.info(store));
    }

    private static void refuseIfGone(Store store) {
        String id = Long.toUnsignedString(store.getId());
        if (StoreDirectory.removed(store)) {
            throw new Refusal(RequestErrors.STORE_GONE, id);
        }
        if (store.getPhysicallyDestroyed()) {
            throw new Refusal(RequestErrors.STORE_DESTROYED, id);
        }
    }

    /** Whether the others can hold all replicas, and one of them a leader. */
    private void checkOthers(Scheduling state, long id) {
        org.pdtoolkit.schedule.store.Store leaving = state.cluster().stores().get(id);
        if (leaving.info().tiflash()) {
            return;
        }
        int others = 0;
        int leading = 0;
        for (org.pdtoolkit.schedule.store.Store store : state.cluster().stores().all()) {
            if (store.id() != id && store.up() && !store.info().tiflash()) {
                others++;
                leading += store.leaderInPaused() || store.evicted() ? 0 : 1;
            }
        }
        long wanted = state.cluster().settings().count(Setting.MAX_REPLICAS);
        String text = Long.toUnsignedString(id);
        if (others < wanted) {
            throw new Refusal(RequestErrors.STORES_NOT_ENOUGH, text, others, wanted);
        }
        if (leading == 0) {
            throw new Refusal(RequestErrors.NO_STORE_FOR_LEADERS, text);
        }
    }

    /** Takes the removal back. */
    public Change<Void> keep(long id) {
        Store store = present(id);
        refuseIfGone(store);
        if (store.getState() == StoreState.Up) {
            return Change.none(null);
        }
        StoreLimit before = limitsBefore.remove(id);
        return save(
                store.toBuilder().setState(StoreState.Up).setNodeState(NodeState.Serving).build(),
                before == null ? limitOf(store) : before);
    }

    /**
     * Sets labels; an empty value takes one away.
     *
     * @param only whether all others go, but for those that the store itself sets
     */
    public Change<Void> label(Scheduling state, long id, Map<String, String> set, boolean only) {
        List<StoreLabel> added = new ArrayList<>();
        set.forEach(
                (key, value) ->
                        added.add(StoreLabel.newBuilder().setKey(key).setValue(value).build()));
        Store store = known(id);
        List<StoreLabel> kept = store.getLabelsList();
        if (only) {
            kept = kept.stream().filter(label -> label.getKey().equals(ENGINE)).toList();
        }
        return labelled(state, store, StoreRegistration.mergedLabels(kept, added));
    }

    private Store known(long id) {
        Store store = stores.stored(id);
        if (store == null) {
            throw new Refusal(RequestErrors.STORE_INVALID_ID, Long.toUnsignedString(id));
        }
        return store;
    }

    private Change<Void> labelled(Scheduling state, Store store, List<StoreLabel> labels) {
        Store changed = store.toBuilder().clearLabels().addAllLabels(labels).build();
        StoreRegistration.checkLabels(changed, state.cluster().settings());
        return save(changed, limitOf(store));
    }

    public Change<Void> unlabel(Scheduling state, long id, String key) {
        Store store = known(id);
        List<StoreLabel> left =
                store.getLabelsList().stream()
                        .filter(label -> !label.getKey().equals(key))
                        .toList();
        if (left.size() == store.getLabelsCount()) {
            throw new Refusal(RequestErrors.LABEL_MISSING, key);
        }
        return labelled(state, store, left);
    }

    /** Sets what the store's share of leaders and of data is multiplied with. */
    public Change<Void> weigh(long id, double leaders, double regions) {
        exists(id);
        return new Change.Writes()
                .put(StoreRecords.weight(id, true), Bytes.utf8(String.valueOf(leaders)))
                .put(StoreRecords.weight(id, false), Bytes.utf8(String.valueOf(regions)))
                .answer(null);
    }

    private void exists(long id) {
        if (!stores.knows(id)) {
            throw new Refusal(RequestErrors.STORE_UNKNOWN, Long.toUnsignedString(id));
        }
    }

    /** New limits; a null one stays as it is. */
    public record NewLimit(Double addPeer, Double removePeer) {
        private StoreLimit instead(StoreLimit old) {
            return new StoreLimit(
                    addPeer == null ? old.addPeer() : addPeer,
                    removePeer == null ? old.removePeer() : removePeer);
        }
    }

    /** Limits one store. */
    public Change<Void> limit(long id, NewLimit limit) {
        exists(id);
        return limited(List.of(id), limit);
    }

    /** Limits the stores that have one of the labels. */
    public Change<Void> limit(Map<String, String> labels, NewLimit limit) {
        List<Long> ids = new ArrayList<>();
        for (Store store : stores.all()) {
            boolean labelled =
                    store.getLabelsList().stream()
                            .anyMatch(label -> label.getValue().equals(labels.get(label.getKey())));
            // TiKV sets no engine label.
            boolean tikv = StoreRecords.info(store).label(ENGINE).isEmpty();
            if (labelled || (tikv && "tikv".equals(labels.get(ENGINE)))) {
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
                                limit.instead(
                                        Objects.requireNonNullElse(
                                                limits.of(store), limits.defaultLimit())));
        return configWrites(config, changed).answer(null);
    }

    private static Change.Writes configWrites(ConfigDocument before, ConfigDocument after) {
        Change.Writes writes = new Change.Writes();
        return after == before ? writes : writes.put(Records.CONFIG, after.encode());
    }

    /** Sets the limit of all stores, and the default for stores that join later. */
    public Change<Void> limitAll(NewLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimitConfig before = new StoreLimitConfig(config);
        StoreLimit byDefault = limit.instead(before.defaultLimit());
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
        return configWrites(config, after.with(limited, store -> limit.instead(before.of(store))))
                .answer(null);
    }

    /** Returns the limits by store id. Thread: any. */
    public Map<Long, StoreLimit> limits(boolean includeTombstones) {
        ConfigDocument config =
                new StoreLimitConfig(ConfigDocument.of(cluster.records()))
                        .expanded(stores.all().stream().map(StoreRecords::info).toList());
        Map<Long, StoreLimit> limits = config.get(ScheduleRows.STORE_LIMIT);
        limits.keySet()
                .removeIf(id -> !includeTombstones && (!stores.knows(id) || stores.removed(id)));
        return limits;
    }

    /** Deletes the tombstones that are proven to hold no peers, see {@link DrainCheck}. */
    public Change<Void> forgetRemoved(Scheduling state) {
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
        forgotten.keySet().forEach(id -> StoreRecords.forget(writes, id));
        return writes.then(
                done -> {
                    if (!left.isEmpty()) {
                        throw new Refusal(RequestErrors.TOMBSTONES_LEFT, String.join(", ", left));
                    }
                    return null;
                });
    }
}
