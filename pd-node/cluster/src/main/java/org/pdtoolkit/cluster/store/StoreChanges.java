package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.option.Setting;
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
    /** PD's number for a limit that never holds anything back. */
    private static final double UNLIMITED = 100_000_000;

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
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimit before = limit(config, id);
        if (!offline) {
            limitsBefore.put(id, before);
        }
        return new Change.Writes()
                .put(
                        Records.store(id),
                        encoded(
                                store.toBuilder()
                                        .setState(StoreState.Offline)
                                        .setNodeState(NodeState.Removing)
                                        .setPhysicallyDestroyed(destroyed)))
                .put(
                        Records.CONFIG,
                        config.withStoreLimit(id, new StoreLimit(before.addPeer(), UNLIMITED))
                                .encode())
                .answer(null);
    }

    private static Bytes encoded(Store.Builder store) {
        return Bytes.wrap(store.build().toByteArray());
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
        Change.Writes writes =
                new Change.Writes()
                        .put(
                                Records.store(id),
                                encoded(
                                        store.toBuilder()
                                                .setState(StoreState.Up)
                                                .setNodeState(NodeState.Serving)));
        StoreLimit before = limitsBefore.remove(id);
        if (before != null) {
            ConfigDocument config = ConfigDocument.of(cluster.records());
            writes.put(Records.CONFIG, config.withStoreLimit(id, before).encode());
        }
        return writes.answer(null);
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

    private static Change<Void> labelled(Scheduling state, Store store, List<StoreLabel> labels) {
        Store changed = store.toBuilder().clearLabels().addAllLabels(labels).build();
        StoreRegistration.checkLabels(changed, state.cluster().settings());
        return new Change.Writes()
                .put(Records.store(store.getId()), Bytes.wrap(changed.toByteArray()))
                .answer(null);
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
        Map<Long, StoreLimit> limits = new HashMap<>();
        ids.forEach(id -> limits.put(id, limit.instead(limit(config, id))));
        return withLimits(config, limits).answer(null);
    }

    /**
     * @param limits by store id; a null value removes the store's limit
     */
    private static Change.Writes withLimits(ConfigDocument config, Map<Long, StoreLimit> limits) {
        return new Change.Writes().put(Records.CONFIG, config.withStoreLimits(limits).encode());
    }

    /** Limits all stores, those too that are yet to come. */
    public Change<Void> limitAll(NewLimit limit) {
        ConfigDocument config = ConfigDocument.of(cluster.records());
        StoreLimit standard = limit.instead(standard(config));
        config =
                config.with(Setting.DEFAULT_ADD_PEER_LIMIT, standard.addPeer())
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, standard.removePeer());
        Map<Long, StoreLimit> limits = new HashMap<>();
        for (Store store : stores.all()) {
            StoreLimit own = config.storeLimit(store.getId());
            if (own != null) {
                limits.put(store.getId(), limit.instead(own));
            }
        }
        return withLimits(config, limits).answer(null);
    }

    private static StoreLimit limit(ConfigDocument config, long id) {
        StoreLimit own = config.storeLimit(id);
        return own == null ? standard(config) : own;
    }

    private static StoreLimit standard(ConfigDocument config) {
        return new StoreLimit(
                config.settings().ratio(Setting.DEFAULT_ADD_PEER_LIMIT),
                config.settings().ratio(Setting.DEFAULT_REMOVE_PEER_LIMIT));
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
        Change.Writes writes =
                forgotten.isEmpty()
                        ? new Change.Writes()
                        : withLimits(ConfigDocument.of(cluster.records()), forgotten);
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
