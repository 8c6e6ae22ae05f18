package org.pdtoolkit.cluster.resource;

import java.util.ArrayList;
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
import org.pdtoolkit.cluster.record.SerialQueue;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.Duty;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;

/**
 * All resource groups, on the PD leader: read when a term begins, in memory while it lasts. What
 * clients change is stored first; tokens and statistics are saved every now and then.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link Refusal} or a failure of placement.
 */
public final class ResourceGroups implements Duty {
    private static final Logger LOG = LogManager.getLogger(ResourceGroups.class);
    private static final int WRITES_MAX = 100;
    private static final int WAITING_MAX = 4_096;

    /** Stands in for every keyspace without a limit; its rate is never set. */
    private static final ServiceLimit NO_LIMIT = new ServiceLimit(0, 0);

    private final ReplicatedKv kv;
    private final LongSupplier wallMillis;
    private final UnreadableKeys unreadable;
    private final ClientBudget clientBudget = ClientBudget.ofHeap();

    /** Orders writes, so that memory follows the store and each sees the quota after the last. */
    private final SerialQueue changes = new SerialQueue(WAITING_MAX);

    /** Null while this member does not lead. */
    private volatile Held held;

    /**
     * The groups of one term.
     *
     * @param guard what every write of the term requires
     * @param limits by keyspace; one without has none
     */
    private record Held(
            List<Compare> guard,
            ConcurrentSkipListMap<GroupId, Group> groups,
            Map<Long, ServiceLimit> limits) {
        Held(List<Compare> guard) {
            this(guard, new ConcurrentSkipListMap<>(), new ConcurrentHashMap<>());
        }
    }

    public ResourceGroups(ReplicatedKv kv, LongSupplier wallMillis) {
        this(kv, wallMillis, new UnreadableKeys());
    }

    /**
     * @param wallMillis unix time, by which tokens come in
     * @param unreadable receives the records that cannot be parsed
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
    public void enter(Term term, Consumer<String> done) {
        begin(term.guard(), done);
    }

    /**
     * The same with what every write of the term has to require.
     *
     * @param done gets a reason when it went wrong, else null
     */
    public void begin(List<Compare> guard, Consumer<String> done) {
        Held begun = new Held(guard);
        held = begun;
        clientBudget.recount(0);
        CompletableFuture.completedFuture(begun)
                .thenCompose(this::load)
                .whenComplete(
                        (written, failure) ->
                                done.accept(
                                        failure == null
                                                ? null
                                                : KvException.unwrapped(failure).getMessage()));
    }

    /** Earlier leaders' writes are applied here, and no other member writes, so reads are local. */
    private CompletableFuture<Void> load(Held begun) {
        GroupLoader loader = new GroupLoader(new StoreSnapshot(kv::range, 0), unreadable);
        loader.loadGroups(begun.groups());
        loader.loadLimits(begun.limits(), nowMillis());
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        Group fresh = Group.of(id, Group.defaultSettings());
        boolean absent = begun.groups().putIfAbsent(id, fresh) == null;
        // Not subject to the quota: a full store must not keep this member from leading.
        return absent && !unreadable.contains(id.settingsKey())
                ? commit(begun, stored(id, fresh))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public void leave() {
        held = null;
    }

    /**
     * Writes and reads a group that no client sees. The first time takes many times as long, and a
     * new leader cannot serve before it has read the real ones.
     */
    public static void rehearse() {
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        Group group = Group.of(id, Group.defaultSettings());
        Group.parse(id, Bytes.wrap(group.message(true).toByteArray()))
                .restore(SavedState.decode(group.state().encode()));
    }

    private static List<Op> stored(GroupId id, Group group) {
        return List.of(
                Op.Put.of(id.settingsKey(), Bytes.wrap(group.message(true).toByteArray())),
                Op.Put.of(id.statesKey(), group.state().encode()));
    }

    /** Writes within the quota. Must run as a task of {@link #changes}. */
    private CompletableFuture<Void> write(Held mine, List<Op> writes) {
        try {
            kv.requireSpace(Op.Txn.when(List.of(), writes));
        } catch (KvException full) {
            return CompletableFuture.failedFuture(storeFailure(full));
        }
        return commit(mine, writes);
    }

    private CompletableFuture<Void> commit(Held mine, List<Op> writes) {
        return kv.txn(Op.Txn.when(mine.guard(), writes))
                .handle(
                        (result, failure) -> {
                            if (failure != null) {
                                throw storeFailure(KvException.unwrapped(failure));
                            }
                            if (!result.succeeded()) {
                                throw new PlacementException(
                                        PlacementError.NOT_LEADER_ANYMORE, "another member leads");
                            }
                            writes.forEach(unreadable::written);
                            return null;
                        });
    }

    private static PlacementException storeFailure(Throwable cause) {
        return new PlacementException(PlacementError.STORE, cause.getMessage(), cause);
    }

    private Held held() {
        Held now = held;
        if (now == null) {
            throw new PlacementException(PlacementError.NOT_LEADER, "not leader");
        }
        return now;
    }

    /** The groups of a keyspace by name. */
    public List<ResourceGroup> list(long keyspace, boolean statistics) {
        Held now = held();
        Group fallback = defaultGroup(now, keyspace);
        Map<GroupId, Group> groups = new TreeMap<>(ofKeyspace(now, keyspace));
        groups.putIfAbsent(new GroupId(keyspace, GroupId.DEFAULT), fallback);
        return groups.values().stream().map(group -> group.message(statistics)).toList();
    }

    /**
     * @throws Refusal there is no such group
     */
    public ResourceGroup get(GroupId id, boolean statistics) {
        return existing(held(), id).message(statistics);
    }

    /** Null when there is none; the default group comes into being when it is asked for. */
    Group find(GroupId id) {
        Held now = held();
        return id.isDefault() ? defaultGroup(now, id.keyspace()) : now.groups().get(id);
    }

    private Group existing(Held now, GroupId id) {
        Group group = find(id);
        if (group != null) {
            return group;
        }
        if (unreadable.contains(id.settingsKey())) {
            throw new Refusal(DataErrors.RESOURCE_GROUP_UNREADABLE, id.name());
        }
        requireKeyspace(now, id);
        throw new Refusal(DataErrors.RESOURCE_GROUP_NOT_FOUND, id.name());
    }

    /** A keyspace counts as known while it has any group. */
    private static void requireKeyspace(Held now, GroupId id) {
        GroupId first = now.groups().ceilingKey(new GroupId(id.keyspace(), ""));
        if (first == null || first.keyspace() != id.keyspace()) {
            throw new Refusal(DataErrors.RESOURCE_KEYSPACE_NOT_FOUND, Long.toString(id.keyspace()));
        }
    }

    /**
     * Returns a keyspace's default group, creating it on first use. One that cannot be stored
     * serves this request only, so that reads cannot fill the heap past the quota.
     */
    private Group defaultGroup(Held now, long keyspace) {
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
            changes.submit(
                            () ->
                                    now.groups().get(id) == fresh
                                            ? write(now, stored(id, fresh))
                                            : CompletableFuture.<Void>completedFuture(null))
                    .exceptionally(
                            failure -> {
                                LOG.debug(
                                        "default group of keyspace {} not stored: {}",
                                        keyspace,
                                        failure.toString());
                                now.groups().remove(id, fresh);
                                return null;
                            });
        }
        return fresh;
    }

    /** Adds a group; one with the same id is replaced. */
    public CompletableFuture<Void> add(GroupId id, ResourceGroup message) {
        Held now = held();
        Group group = Group.of(id, message);
        defaultGroup(now, id.keyspace());
        return changes.submit(
                () -> write(now, stored(id, group)).thenRun(() -> now.groups().put(id, group)));
    }

    /** Changes the settings of a group; its mode stays as it is. */
    public CompletableFuture<Void> modify(GroupId id, ResourceGroup change) {
        Held now = held();
        if (id.name().isEmpty()) {
            throw new Refusal(DataErrors.RESOURCE_GROUP_INVALID, "the group name");
        }
        // Rejects a bad request before it is queued; the group may change until its turn.
        existing(now, id).changed(id, change);
        return changes.submit(
                () -> {
                    Group group = existing(now, id);
                    ResourceGroup next = group.changed(id, change);
                    Bytes record = Bytes.wrap(group.record(next).toByteArray());
                    return write(now, List.of(Op.Put.of(id.settingsKey(), record)))
                            .thenRun(() -> group.change(next, change));
                });
    }

    /** Deletes a group, also one whose stored settings cannot be parsed. */
    public CompletableFuture<Void> delete(GroupId id) {
        Held now = held();
        if (!unreadable.contains(id.settingsKey())) {
            requireKeyspace(now, id);
            if (id.isDefault()) {
                throw new Refusal(DataErrors.RESOURCE_GROUP_RESERVED);
            }
            existing(now, id);
        }
        List<Op> deletes = List.of(Op.Delete.of(id.settingsKey()), Op.Delete.of(id.statesKey()));
        return changes.submit(() -> write(now, deletes).thenRun(() -> now.groups().remove(id)));
    }

    /** What the groups of a keyspace may get together; no limit unless one was set. */
    ServiceLimit serviceLimit(long keyspace) {
        return held().limits().getOrDefault(keyspace, NO_LIMIT);
    }

    private ServiceLimit ownLimit(Held now, long keyspace) {
        return now.limits().computeIfAbsent(keyspace, id -> new ServiceLimit(0, nowMillis()));
    }

    ClientBudget clientBudget() {
        return clientBudget;
    }

    /** How that limit stands; empty: the keyspace has no groups. */
    public Optional<ServiceLimit.State> serviceLimitOf(long keyspace) {
        GroupId first = held().groups().ceilingKey(new GroupId(keyspace, ""));
        return first == null || first.keyspace() != keyspace
                ? Optional.empty()
                : Optional.of(ownLimit(held(), keyspace).state());
    }

    /**
     * @param rate tokens a second; 0: no limit
     */
    public CompletableFuture<Void> limitService(long keyspace, double rate) {
        Held now = held();
        TokenAmounts.check("service_limit", rate, 0);
        defaultGroup(now, keyspace);
        List<Op> put = List.of(Op.Put.of(GroupId.serviceLimitKey(keyspace), JsonTree.encode(rate)));
        return changes.submit(
                () ->
                        write(now, put)
                                .thenRun(() -> ownLimit(now, keyspace).rate(rate, nowMillis())));
    }

    /** Divides each limit among the groups anew, by what they use; to be called every second. */
    public void shareLimits() {
        Held now = held;
        if (now == null) {
            return;
        }
        now.limits()
                .forEach(
                        (keyspace, limit) -> {
                            if (limit.rate() > 0) {
                                share(ofKeyspace(now, keyspace), limit.rate());
                            }
                        });
    }

    private static Map<GroupId, Group> ofKeyspace(Held now, long keyspace) {
        return now.groups().subMap(new GroupId(keyspace, ""), new GroupId(keyspace + 1, ""));
    }

    private static void share(Map<GroupId, Group> groups, double rate) {
        Map<GroupId, ServiceShares.Wish> wishes = new TreeMap<>();
        groups.forEach(
                (id, group) -> {
                    ServiceShares.Wish wish = group.wish();
                    if (wish != null) {
                        wishes.put(id, wish);
                    }
                });
        ServiceShares.of(rate, wishes).forEach((id, share) -> groups.get(id).share(share));
    }

    long nowMillis() {
        return wallMillis.getAsLong();
    }

    /**
     * Saves the state of groups that were used, and forgets silent clients. Called every minute.
     */
    public void save() {
        Held now = held;
        if (now == null) {
            return;
        }
        long clients = 0;
        List<GroupId> used = new ArrayList<>();
        for (Map.Entry<GroupId, Group> group : now.groups().entrySet()) {
            clients += group.getValue().expireClients(nowMillis());
            if (group.getValue().takeUsed()) {
                used.add(group.getKey());
            }
        }
        clientBudget.recount(clients);
        for (int from = 0; from < used.size(); from += WRITES_MAX) {
            List<GroupId> batch = used.subList(from, Math.min(from + WRITES_MAX, used.size()));
            changes.submit(() -> write(now, states(now, batch)))
                    .exceptionally(
                            failure -> {
                                LOG.warn("resource groups were not saved: {}", failure.toString());
                                return null;
                            });
        }
    }

    private static List<Op> states(Held now, List<GroupId> ids) {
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
