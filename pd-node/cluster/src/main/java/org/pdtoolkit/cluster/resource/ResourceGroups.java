package org.pdtoolkit.cluster.resource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ControllerRows;
import org.pdtoolkit.cluster.record.SerialQueue;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;

/**
 * Manages all resource groups on the PD leader. Groups are loaded when this member becomes PD
 * leader, and stay cached until it loses the leadership. Changes are persisted before they take
 * effect; token balances and statistics are persisted periodically.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@link ApiException} or {@link
 * PlacementException}.
 */
public final class ResourceGroups implements LeaderService {
    private static final Logger LOG = LogManager.getLogger(ResourceGroups.class);
    private static final int WRITES_MAX = 100;
    private static final int WAITING_MAX = 4_096;

    /**
     * The unlimited {@link ServiceLimit} that is shared by all keyspaces without a limit. Never
     * modified.
     */
    private static final ServiceLimit NO_LIMIT = new ServiceLimit(0, 0);

    private final ReplicatedKv kv;
    private final LongSupplier wallMillis;
    private final UnreadableKeys unreadable;
    private final ClientBudget clientBudget = ClientBudget.ofHeap();

    /**
     * Serializes writes, so that the cache is updated in commit order and each quota check includes
     * the previous write.
     */
    private final SerialQueue changes = new SerialQueue(WAITING_MAX);

    /** The cached groups and service limits; null while this member is not PD leader. */
    private volatile TermState held;

    /**
     * The state that is cached for one period of PD leadership.
     *
     * @param writer commits writes only while that leadership lasts
     * @param limits the service limits by keyspace id; a keyspace without an entry is unlimited
     */
    private record TermState(
            LeaderWriter writer,
            ConcurrentSkipListMap<GroupId, Group> groups,
            Map<Long, ServiceLimit> limits) {
        TermState(LeaderWriter writer) {
            this(writer, new ConcurrentSkipListMap<>(), new ConcurrentHashMap<>());
        }
    }

    public ResourceGroups(ReplicatedKv kv, LongSupplier wallMillis) {
        this(kv, wallMillis, new UnreadableKeys());
    }

    /**
     * @param wallMillis supplies the Unix time, used to refill token buckets
     * @param unreadable collects the keys whose values cannot be parsed
     */
    public ResourceGroups(ReplicatedKv kv, LongSupplier wallMillis, UnreadableKeys unreadable) {
        this.unreadable = unreadable;
        this.kv = kv;
        this.wallMillis = wallMillis;
    }

    @Override
    public String name() {
        return "resource groups";
    }

    @Override
    public void startTerm(LeaderTerm term, Consumer<String> done) {
        begin(new LeaderWriter(kv, term), done);
    }

    /**
     * Loads the groups after this member has been elected PD leader.
     *
     * @param done receives null on success, or the error message
     */
    public void begin(LeaderWriter writer, Consumer<String> done) {
        TermState begun = new TermState(writer);
        held = begun;
        clientBudget.recount(0);
        CompletableFuture.completedFuture(begun)
                .thenCompose(this::load)
                .whenComplete((written, failure) ->
                        done.accept(
                                failure == null
                                        ? null
                                        : KvException.unwrapped(failure).getMessage()));
    }

    /**
     * Loads all groups. Local reads suffice, because this member has applied the writes of earlier
     * leaders and no other member writes.
     */
    private CompletableFuture<Void> load(TermState begun) {
        GroupLoader loader = new GroupLoader(new StoreSnapshot(kv::range, 0), unreadable);
        loader.loadGroups(begun.groups());
        loader.loadLimits(begun.limits(), nowMillis());
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        Group fresh = Group.of(id, Group.defaultSettings());
        boolean absent = begun.groups().putIfAbsent(id, fresh) == null;
        // Persist the default group without checking the storage quota: a full KV store must not
        // prevent this member from becoming PD leader.
        return absent && !unreadable.contains(id.settingsKey())
                ? begun.writer().commit(List.of(), stored(id, fresh)).thenApply(done -> null)
                : CompletableFuture.completedFuture(null);
    }

    /** Reads the groups and service limits without a running cluster, to find unreadable keys. */
    public static void check(StoreSnapshot store, UnreadableKeys unreadable) {
        GroupLoader loader = new GroupLoader(store, unreadable);
        loader.loadGroups(new TreeMap<>());
        loader.loadLimits(new TreeMap<>(), 0);
    }

    @Override
    public void endTerm() {
        held = null;
    }

    private static List<Op> stored(GroupId id, Group group) {
        return List.of(
                Op.Put.of(id.settingsKey(), Bytes.wrap(group.message(true).toByteArray())),
                Op.Put.of(id.statesKey(), group.state().encode()));
    }

    /**
     * Persists the writes, subject to the storage quota. Must run as a task of {@link #changes}.
     */
    private CompletableFuture<Void> write(TermState mine, List<Op> writes) {
        return mine.writer()
                .write(Op.Txn.when(List.of(), writes))
                .thenRun(() -> writes.forEach(unreadable::written));
    }

    private TermState held() {
        TermState now = held;
        if (now == null) {
            throw new PlacementException(PlacementError.NOT_LEADER, "not leader");
        }
        return now;
    }

    /** Returns the groups of a keyspace, sorted by name. */
    public List<ResourceGroup> list(long keyspace, boolean statistics) {
        TermState now = held();
        Group fallback = defaultGroup(now, keyspace);
        Map<GroupId, Group> groups = new TreeMap<>(ofKeyspace(now, keyspace));
        groups.putIfAbsent(new GroupId(keyspace, GroupId.DEFAULT), fallback);
        return groups.values().stream().map(group -> group.message(statistics)).toList();
    }

    /**
     * Returns a group.
     *
     * @throws ApiException if the group does not exist
     */
    public ResourceGroup get(GroupId id, boolean statistics) {
        return existing(held(), id).message(statistics);
    }

    /** Returns a group, or null if it does not exist. The default group is created on first use. */
    Group find(GroupId id) {
        TermState now = held();
        return id.isDefault() ? defaultGroup(now, id.keyspace()) : now.groups().get(id);
    }

    private Group existing(TermState now, GroupId id) {
        Group group = find(id);
        if (group != null) {
            return group;
        }
        if (unreadable.contains(id.settingsKey())) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_UNREADABLE, id.name());
        }
        requireKeyspace(now, id);
        throw new ApiException(DataErrors.RESOURCE_GROUP_NOT_FOUND, id.name());
    }

    /** Checks that the keyspace has at least one group. */
    private static void requireKeyspace(TermState now, GroupId id) {
        GroupId first = now.groups().ceilingKey(new GroupId(id.keyspace(), ""));
        if (first == null || first.keyspace() != id.keyspace()) {
            throw new ApiException(
                    DataErrors.RESOURCE_KEYSPACE_NOT_FOUND, Long.toString(id.keyspace()));
        }
    }

    /**
     * Returns a keyspace's default group, creating it on first use. If the new group cannot be
     * persisted, it is dropped from the cache, so that reads cannot fill the heap once the storage
     * quota is reached.
     */
    private Group defaultGroup(TermState now, long keyspace) {
        GroupId id = new GroupId(keyspace, GroupId.DEFAULT);
        Group known = now.groups().get(id);
        if (known != null) {
            return known;
        }
        Group fresh = Group.of(id, Group.defaultSettings());
        Group raced = now.groups().putIfAbsent(id, fresh);
        if (raced != null) {
            return raced;
        }
        if (!unreadable.contains(id.settingsKey())) {
            changes.submit(() ->
                            now.groups().get(id) == fresh
                                    ? write(now, stored(id, fresh))
                                    : CompletableFuture.<Void>completedFuture(null))
                    .exceptionally(failure -> {
                        LOG.debug(
                                "failed to persist the default resource group of"
                                        + " keyspace {}: {}",
                                keyspace,
                                failure.toString());
                        now.groups().remove(id, fresh);
                        return null;
                    });
        }
        return fresh;
    }

    /** Adds a group, replacing any group with the same id. */
    public CompletableFuture<Void> add(GroupId id, ResourceGroup message) {
        TermState now = held();
        Group group = Group.of(id, message);
        defaultGroup(now, id.keyspace());
        return changes.submit(
                () -> write(now, stored(id, group)).thenRun(() -> now.groups().put(id, group)));
    }

    /**
     * Returns whether the group is missing, and a restore or force-new-cluster may have lost it.
     * TiDB keeps its own copy of each group, so it refuses CREATE, and its ALTER and DROP must
     * succeed.
     */
    private boolean mayBeLost(GroupId id) {
        if (find(id) != null || unreadable.contains(id.settingsKey())) {
            return false;
        }
        StoreSnapshot store = new StoreSnapshot(kv::range, 0);
        KeyValue clusterId = store.get(KeyPath.CLUSTER_ID);
        return clusterId != null
                && store.get(new KeyPath(clusterId.value().toLong()).of(KeyPath.RECOVERED)) != null;
    }

    /**
     * Changes the settings of a group, or adds one that may be lost. The mode cannot be changed.
     */
    public CompletableFuture<Void> modify(GroupId id, ResourceGroup change) {
        TermState now = held();
        if (id.name().isEmpty()) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_INVALID, "the group name");
        }
        if (mayBeLost(id)) {
            return add(id, change);
        }
        // Validate the change before queueing it. The queued task validates it again, because the
        // group may change in the meantime.
        existing(now, id).changed(id, change);
        return changes.submit(() -> {
            Group group = existing(now, id);
            ResourceGroup next = group.changed(id, change);
            Bytes record = Bytes.wrap(group.record(next).toByteArray());
            return write(now, List.of(Op.Put.of(id.settingsKey(), record)))
                    .thenRun(() -> group.change(next, change));
        });
    }

    /** Deletes a group, even if it may be lost or its stored settings cannot be parsed. */
    public CompletableFuture<Void> delete(GroupId id) {
        TermState now = held();
        if (!unreadable.contains(id.settingsKey()) && (id.isDefault() || !mayBeLost(id))) {
            requireKeyspace(now, id);
            if (id.isDefault()) {
                throw new ApiException(DataErrors.RESOURCE_GROUP_RESERVED);
            }
            existing(now, id);
        }
        List<Op> deletes = List.of(Op.Delete.of(id.settingsKey()), Op.Delete.of(id.statesKey()));
        return changes.submit(() -> write(now, deletes).thenRun(() -> now.groups().remove(id)));
    }

    /**
     * Like {@link #delete}, but succeeds if the group is already gone, as PD's releases do. TiDB
     * repeats the call after any error.
     */
    public CompletableFuture<Void> deleteIfPresent(GroupId id) {
        try {
            return delete(id);
        } catch (ApiException refused) {
            if (refused.row() != DataErrors.RESOURCE_GROUP_NOT_FOUND) {
                throw refused;
            }
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Returns the service limit of a keyspace, which is unlimited unless one was set. */
    ServiceLimit serviceLimit(long keyspace) {
        return held().limits().getOrDefault(keyspace, NO_LIMIT);
    }

    private ServiceLimit ownLimit(TermState now, long keyspace) {
        return now.limits().computeIfAbsent(keyspace, id -> new ServiceLimit(0, nowMillis()));
    }

    ClientBudget clientBudget() {
        return clientBudget;
    }

    /** Returns the state of a keyspace's service limit, or empty if the keyspace has no groups. */
    public Optional<ServiceLimit.State> serviceLimitOf(long keyspace) {
        GroupId first = held().groups().ceilingKey(new GroupId(keyspace, ""));
        return first == null || first.keyspace() != keyspace
                ? Optional.empty()
                : Optional.of(ownLimit(held(), keyspace).state());
    }

    /**
     * Sets the service limit of a keyspace.
     *
     * @param rate tokens per second, or 0 for no limit
     */
    public CompletableFuture<Void> setServiceLimit(long keyspace, double rate) {
        TermState now = held();
        TokenAmounts.check("service_limit", rate, 0);
        defaultGroup(now, keyspace);
        List<Op> put = List.of(Op.Put.of(GroupId.serviceLimitKey(keyspace), JsonTree.encode(rate)));
        return changes.submit(() ->
                write(now, put).thenRun(() -> ownLimit(now, keyspace).rate(rate, nowMillis())));
    }

    /**
     * Redistributes each service limit among the keyspace's groups by demand. Called every second.
     */
    public void shareLimits() {
        TermState now = held;
        if (now == null) {
            return;
        }
        now.limits()
                .forEach((keyspace, limit) -> {
                    if (limit.rate() > 0) {
                        share(ofKeyspace(now, keyspace), limit.rate());
                    }
                });
    }

    private static Map<GroupId, Group> ofKeyspace(TermState now, long keyspace) {
        return now.groups().subMap(new GroupId(keyspace, ""), new GroupId(keyspace + 1, ""));
    }

    private void share(Map<GroupId, Group> groups, double rate) {
        Map<GroupId, ServiceShares.Usage> wishes = new TreeMap<>();
        groups.forEach((id, group) -> {
            ServiceShares.Usage wish = group.usage(nowMillis());
            if (wish != null) {
                wishes.put(id, wish);
            }
        });
        ServiceShares.of(rate, wishes).forEach((id, share) -> groups.get(id).share(share));
    }

    /**
     * Returns the state of the {@code max} most recently used groups, or nothing if this member is
     * not PD leader. Reads the controller settings from the local store.
     */
    public List<GroupReport> reports(int max) {
        TermState now = held;
        if (now == null) {
            return List.of();
        }
        KeyValue stored = new StoreSnapshot(kv::range, 0).get(KeyPath.RESOURCE_CONTROLLER);
        ConfigDocument controller =
                stored == null
                        ? ConfigDocument.EMPTY
                        : ConfigDocument.ofSection("controller", stored.value());
        double cpuCost = controller.get(ControllerRows.READ_CPU_MS_COST);
        record Used(GroupId id, Group group, long millis) {}
        return now.groups().entrySet().stream()
                .map(one -> new Used(one.getKey(), one.getValue(), one.getValue().usedMillis()))
                .sorted(Comparator.comparingLong(Used::millis).reversed())
                .limit(max)
                .map(used -> used.group().report(used.id(), cpuCost, nowMillis()))
                .toList();
    }

    /** Returns up to {@code max} service limits by keyspace id, if this member is PD leader. */
    public Map<Long, Double> serviceLimits(int max) {
        TermState now = held;
        Map<Long, Double> rates = new TreeMap<>();
        if (now != null) {
            now.limits()
                    .forEach((keyspace, limit) -> {
                        if (limit.rate() > 0 && rates.size() < max) {
                            rates.put(keyspace, limit.rate());
                        }
                    });
        }
        return rates;
    }

    long nowMillis() {
        return wallMillis.getAsLong();
    }

    /**
     * Persists the state of groups that were used, and removes idle clients. Called every minute.
     */
    public void save() {
        TermState now = held;
        if (now == null) {
            return;
        }
        long clients = 0;
        List<GroupId> used = new ArrayList<>();
        for (Map.Entry<GroupId, Group> group : now.groups().entrySet()) {
            clients += group.getValue().expireClients(nowMillis());
            if (group.getValue().takeDirty()) {
                used.add(group.getKey());
            }
        }
        clientBudget.recount(clients);
        for (int from = 0; from < used.size(); from += WRITES_MAX) {
            List<GroupId> batch = used.subList(from, Math.min(from + WRITES_MAX, used.size()));
            changes.submit(() -> write(now, states(now, batch)))
                    .exceptionally(failure -> {
                        LOG.warn("failed to persist resource group states: {}", failure.toString());
                        return null;
                    });
        }
    }

    private static List<Op> states(TermState now, List<GroupId> ids) {
        List<Op> puts = new ArrayList<>();
        for (GroupId id : ids) {
            Group group = now.groups().get(id);
            if (group != null) {
                puts.add(Op.Put.of(id.statesKey(), group.state().encode()));
            }
        }
        return puts;
    }
}
