package org.pdtoolkit.server.pd.resource;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.Duty;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.settings.ControllerSettings;
import org.pdtoolkit.server.rest.JsonTree;
import org.pdtoolkit.wire.DataErrors;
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

    private final ReplicatedKv kv;
    private final LongSupplier wallMillis;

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

    /**
     * @param wallMillis unix time, by which tokens come in
     */
    public ResourceGroups(ReplicatedKv kv, LongSupplier wallMillis) {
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
        List<String> prefixes =
                List.of(
                        GroupId.SETTINGS,
                        GroupId.KEYSPACE_SETTINGS,
                        GroupId.STATES,
                        GroupId.KEYSPACE_STATES);
        // What leaders before have written is applied here, and no other member writes.
        List<Op> reads = new ArrayList<>();
        prefixes.forEach(prefix -> reads.add(all(prefix)));
        reads.add(Op.Range.of(ControllerSettings.KEY).asSerializable());
        reads.add(all(GroupId.SERVICE_LIMITS));
        var unused =
                kv.txn(Op.Txn.when(List.of(), reads))
                        .thenCompose(
                                found -> {
                                    each(found, 0, GroupId.SETTINGS, (id, v) -> load(begun, id, v));
                                    each(
                                            found,
                                            1,
                                            GroupId.KEYSPACE_SETTINGS,
                                            (id, v) -> load(begun, id, v));
                                    each(
                                            found,
                                            2,
                                            GroupId.STATES,
                                            (id, v) -> restore(begun, id, v));
                                    each(
                                            found,
                                            3,
                                            GroupId.KEYSPACE_STATES,
                                            (id, v) -> restore(begun, id, v));
                                    range(found, prefixes.size() + 1)
                                            .pairs()
                                            .forEach(pair -> loadLimit(begun, pair));
                                    return found(begun, range(found, prefixes.size()).first());
                                })
                        .whenComplete(
                                (written, failure) ->
                                        done.accept(
                                                failure == null
                                                        ? null
                                                        : KvException.unwrapped(failure)
                                                                .getMessage()));
    }

    @Override
    public void leave() {
        held = null;
    }

    private static Op.Range all(String prefix) {
        return Op.Range.of(KeyRange.prefix(Bytes.utf8(prefix))).asSerializable();
    }

    private static OpResult.Range range(OpResult.Txn found, int index) {
        return (OpResult.Range) found.responses().get(index);
    }

    /** One record that cannot be read must not keep the member from leading. */
    private static void each(
            OpResult.Txn found, int index, String prefix, BiConsumer<GroupId, Bytes> reader) {
        for (KeyValue pair : range(found, index).pairs()) {
            String key = pair.key().toUtf8();
            try {
                reader.accept(GroupId.ofKey(prefix, key), pair.value());
            } catch (IllegalArgumentException | Refusal e) {
                LOG.warn("resource group key={} is left out, it cannot be read: {}", key, e);
            }
        }
    }

    private void loadLimit(Held begun, KeyValue pair) {
        String key = pair.key().toUtf8();
        try {
            long keyspace = Long.parseLong(key.substring(GroupId.SERVICE_LIMITS.length()));
            double rate = Double.parseDouble(pair.value().toUtf8());
            begun.limits().put(keyspace, new ServiceLimit(rate, nowMillis()));
        } catch (NumberFormatException e) {
            LOG.warn("service limit key={} is left out, it cannot be read: {}", key, e);
        }
    }

    private static void load(Held begun, GroupId id, Bytes record) {
        try {
            ResourceGroup message = ResourceGroup.parseFrom(record.asByteBuffer());
            begun.groups().put(id, Group.of(id, message));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static void restore(Held begun, GroupId id, Bytes record) {
        Group group = begun.groups().get(id);
        if (group != null) {
            group.restore(SavedState.decode(record));
        }
    }

    /**
     * Writes and reads a group that no client sees. The first time takes many times as long, and a
     * new leader cannot serve before it has read the real ones.
     */
    public static void rehearse() {
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        Held begun = new Held(List.of());
        Group group = Group.of(id, Group.defaultSettings());
        load(begun, id, Bytes.wrap(group.message(true).toByteArray()));
        restore(begun, id, group.state().encode());
    }

    /** Writes what every cluster has, if this one does not have it yet. */
    private CompletableFuture<Void> found(Held begun, KeyValue controller) {
        List<Op> writes = new ArrayList<>();
        if (controller == null) {
            writes.add(
                    Op.Put.of(
                            ControllerSettings.KEY,
                            JsonTree.encode(ControllerSettings.standard())));
        }
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        if (!begun.groups().containsKey(id)) {
            Group group = Group.of(id, Group.defaultSettings());
            begun.groups().put(id, group);
            writes.addAll(stored(id, group));
        }
        return write(begun, writes);
    }

    private static List<Op> stored(GroupId id, Group group) {
        return List.of(
                Op.Put.of(id.settingsKey(), Bytes.wrap(group.message(true).toByteArray())),
                Op.Put.of(id.statesKey(), group.state().encode()));
    }

    private CompletableFuture<Void> write(Held mine, List<Op> writes) {
        if (writes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return kv.txn(Op.Txn.when(mine.guard(), writes))
                .thenAccept(
                        result -> {
                            if (!result.succeeded()) {
                                throw new PlacementException(
                                        PlacementError.NOT_LEADER_ANYMORE, "another member leads");
                            }
                        });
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
        defaultGroup(now, keyspace);
        return ofKeyspace(now, keyspace).values().stream()
                .map(group -> group.message(statistics))
                .toList();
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
        logged(write(now, stored(id, fresh)));
        return fresh;
    }

    private static void logged(CompletableFuture<Void> write) {
        var unused =
                write.exceptionally(
                        failure -> {
                            LOG.warn("resource groups were not saved: {}", failure.toString());
                            return null;
                        });
    }

    /** Adds a group; one with the same id is replaced. */
    public CompletableFuture<Void> add(GroupId id, ResourceGroup message) {
        Held now = held();
        defaultGroup(now, id.keyspace());
        Group group = Group.of(id, message);
        return write(now, stored(id, group)).thenRun(() -> now.groups().put(id, group));
    }

    /** Changes the settings of a group; its mode stays as it is. */
    public CompletableFuture<Void> modify(GroupId id, ResourceGroup change) {
        Held now = held();
        if (id.name().isEmpty()) {
            throw new Refusal(DataErrors.RESOURCE_GROUP_INVALID, "the group name");
        }
        Group group = existing(now, id);
        ResourceGroup next = group.changed(id, change);
        Bytes record = Bytes.wrap(group.record(next).toByteArray());
        return write(now, List.of(Op.Put.of(id.settingsKey(), record)))
                .thenRun(() -> group.change(next, change));
    }

    public CompletableFuture<Void> delete(GroupId id) {
        Held now = held();
        requireKeyspace(now, id);
        if (id.isDefault()) {
            throw new Refusal(DataErrors.RESOURCE_GROUP_RESERVED);
        }
        existing(now, id);
        return write(now, List.of(Op.Delete.of(id.settingsKey()), Op.Delete.of(id.statesKey())))
                .thenRun(() -> now.groups().remove(id));
    }

    /** What the groups of a keyspace may get together; no limit unless one was set. */
    ServiceLimit serviceLimit(long keyspace) {
        return held().limits().computeIfAbsent(keyspace, id -> new ServiceLimit(0, nowMillis()));
    }

    /** How that limit stands; empty: the keyspace has no groups. */
    public Optional<ServiceLimit.State> serviceLimitOf(long keyspace) {
        GroupId first = held().groups().ceilingKey(new GroupId(keyspace, ""));
        return first == null || first.keyspace() != keyspace
                ? Optional.empty()
                : Optional.of(serviceLimit(keyspace).state());
    }

    /**
     * @param rate tokens a second; 0: no limit
     */
    public CompletableFuture<Void> limitService(long keyspace, double rate) {
        Held now = held();
        defaultGroup(now, keyspace);
        ServiceLimit limit = serviceLimit(keyspace);
        Bytes key = Bytes.utf8(GroupId.SERVICE_LIMITS + keyspace);
        return write(now, List.of(Op.Put.of(key, JsonTree.encode(rate))))
                .thenRun(() -> limit.rate(rate, nowMillis()));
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

    /** Saves tokens and statistics of groups that were used; to be called every minute. */
    public void save() {
        Held now = held;
        if (now == null) {
            return;
        }
        List<Op> writes = new ArrayList<>();
        now.groups()
                .forEach(
                        (id, group) -> {
                            if (group.takeUsed()) {
                                writes.add(Op.Put.of(id.statesKey(), group.state().encode()));
                            }
                        });
        for (int from = 0; from < writes.size(); from += WRITES_MAX) {
            logged(write(now, writes.subList(from, Math.min(from + WRITES_MAX, writes.size()))));
        }
    }
}
