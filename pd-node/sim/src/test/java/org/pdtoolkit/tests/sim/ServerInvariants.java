package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.CommandMessages;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tools.simulator.StoreModel;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.SplitID;

/**
 * Checks PD's decisions against the true state of the stores and against what clients were
 * promised. Every revision of the replicated store is checked in the event that first applies it,
 * and every command in the event that sends it.
 */
final class ServerInvariants {
    /** The setting to which {@link AdminClient} gives a new value in each request. */
    static final String COUNTER_SETTING = "max-snapshot-count";

    /** PD's 20 s after which a store is disconnected, less a margin for clock drift. */
    private static final long SILENCE = 19 * World.SECOND;

    private record IdRange(long first, long last, String owner) {}

    final GcInvariants gc;
    private final World world;
    private final StoreModel model;

    /** The ids that PD has issued, by the first id of each range. */
    private final TreeMap<Long, IdRange> issued = new TreeMap<>();

    /** When each store sent its latest heartbeat that PD acknowledged. */
    private final Map<Long, Long> heardAt = new HashMap<>();

    /** When each store's latest period without an acknowledged heartbeat ended. */
    private final Map<Long, Long> silentUntil = new HashMap<>();

    /** When each store was first named in an unsafe recovery request that PD has not refused. */
    private final Map<Long, List<Long>> declaredFailedAt = new HashMap<>();

    /** The Tombstone stores, and whether unsafe recovery has given up their data. */
    private final Map<Long, Boolean> tombstones = new TreeMap<>();

    /** The stores that went from Up to Tombstone in an unsafe recovery of this history. */
    private final Set<Long> recovered = new TreeSet<>();

    /** The name and creation time of each keyspace by id, also if a restore has lost it. */
    private final Map<Integer, String> keyspaceIds = new HashMap<>();

    private final Set<Long> counterValues = new HashSet<>();
    private final CancelledRemovals removals;
    private StoredState state = StoredState.EMPTY;
    private boolean newHistory;

    ServerInvariants(World world, StoreModel model) {
        this.world = world;
        this.model = model;
        gc = new GcInvariants(world);
        removals = new CancelledRemovals(world);
    }

    /** Returns the latest state that any member has applied. */
    StoredState state() {
        return state;
    }

    /**
     * @param current selects the members whose data the stores and clients use
     */
    void afterEvent(List<Node> nodes, Predicate<Node> current) {
        gc.expireBarriers(nodes, state);
        for (Node node : nodes) {
            if (node.isRunning()
                    && (newHistory || node.runtime().machine().revision() > state.revision())
                    && current.test(node)) {
                follow(node);
            }
        }
    }

    private void follow(Node node) {
        KvMachine machine = node.runtime().machine();
        if (newHistory) {
            newHistory = false;
            removals.forget();
            recovered.clear();
            state = StoredState.read(node, machine.revision());
            tombstones.keySet().removeIf(id -> !isTombstone(id));
            counterValues.add(state.setting(COUNTER_SETTING));
            checkKeyspaces(state);
        }
        while (machine.revision() > state.revision()) {
            StoredState before = state;
            // A recovery skips revisions, and compacts the earlier ones.
            long next = Math.max(before.revision() + 1, machine.compactRevision());
            state = StoredState.read(node, next);
            checkStores();
            checkGivenUp(before);
            removals.check(before, state);
            checkKeyspaces(before);
            checkSettings(before);
            gc.check(before, state);
        }
    }

    /**
     * Continues from the older state of a backup or a forced member. The ids in use and the stores'
     * data remain as they are.
     */
    void onNewHistory(Map<GcInvariants.Key, GcInvariants.Promise> barriers) {
        newHistory = true;
        gc.onRestore(barriers);
    }

    private boolean isTombstone(long id) {
        return state.stores().stream()
                .anyMatch(store -> store.getId() == id && store.getState() == StoreState.Tombstone);
    }

    // ---- no store with peers is Tombstone -----------------------------------------------------

    void onStoreHeard(long storeId, long sentAt) {
        if (isSilent(storeId)) {
            silentUntil.put(storeId, world.now());
        }
        heardAt.merge(storeId, sentAt, Math::max);
    }

    private boolean isSilent(long storeId) {
        return world.now() - heardAt.getOrDefault(storeId, -SILENCE) >= SILENCE;
    }

    /**
     * Records a request for unsafe recovery.
     *
     * @return a callback to run if PD refuses the request
     */
    Runnable onRecoveryRequest(Set<Long> failed) {
        Long now = world.now();
        failed.forEach(
                id -> declaredFailedAt.computeIfAbsent(id, any -> new ArrayList<>()).add(now));
        return () -> failed.forEach(id -> declaredFailedAt.get(id).remove(now));
    }

    /**
     * Returns whether PD may give up the store's data: an administrator has declared the store
     * failed, and at some time since then PD had not heard from the store for 20 s.
     */
    private boolean mayGiveUp(long storeId) {
        List<Long> requests = declaredFailedAt.getOrDefault(storeId, List.of());
        return !requests.isEmpty()
                && (isSilent(storeId) || silentUntil.getOrDefault(storeId, 0L) >= requests.get(0));
    }

    private void checkStores() {
        // A drained store may register again once its tombstone is deleted.
        tombstones.keySet().removeIf(id -> state.get(KeyPath.storePath(id)) == null);
        for (Store store : state.stores()) {
            long id = store.getId();
            if (store.getState() != StoreState.Tombstone) {
                world.check(
                        !tombstones.containsKey(id), () -> "Tombstone store " + id + " is back");
            } else if (!tombstones.containsKey(id)) {
                tombstones.put(id, mayGiveUp(id));
                world.count(mayGiveUp(id) ? "store.declared failed" : "store.drained and buried");
                checkTombstones();
            }
        }
    }

    /** Checks the stores that an unsafe recovery or a deletion with force gives up. */
    private void checkGivenUp(StoredState before) {
        Map<Long, Store> earlier = new HashMap<>();
        before.stores().forEach(store -> earlier.put(store.getId(), store));
        for (Store store : state.stores()) {
            long id = store.getId();
            Store old = earlier.get(id);
            if (old == null) {
                world.check(!recovered.contains(id), () -> "a failed store has returned: " + id);
            } else if (old.getState() == StoreState.Up
                    && store.getState() == StoreState.Tombstone) {
                recovered.add(id);
                world.check(
                        state.stores().stream().anyMatch(any -> any.getState() == StoreState.Up),
                        () -> "a recovery has left no store");
            } else if (store.getPhysicallyDestroyed() && !old.getPhysicallyDestroyed()) {
                world.check(
                        isSilent(id) || mayGiveUp(id),
                        () -> "a connected store is declared destroyed: " + id);
            }
        }
    }

    /** Returns the stores that must never register again. */
    List<Long> recoveredStores() {
        return List.copyOf(recovered);
    }

    void checkTombstones() {
        tombstones.forEach((id, givenUp) ->
                world.check(
                        givenUp || model.peerCount(id) == 0,
                        () ->
                                (declaredFailedAt.getOrDefault(id, List.of()).isEmpty()
                                                ? "a store with peers"
                                                : "a connected store")
                                        + " is Tombstone: store "
                                        + id
                                        + " has "
                                        + model.peerCount(id)
                                        + " peers"));
    }

    // ---- no id repeats ------------------------------------------------------------------------

    /** Records ids that PD has issued. PD may send them again only for the same owner. */
    void onIds(long first, long last, String owner) {
        IdRange range = new IdRange(first, last, owner);
        Map.Entry<Long, IdRange> below = issued.floorEntry(last);
        if (below != null && below.getValue().equals(range)) {
            return;
        }
        world.check(
                first > 0 && (below == null || below.getValue().last() < first),
                () -> "an id repeats: " + range + " overlaps " + below);
        issued.put(first, range);
        world.count("id.allocation checked");
        world.trace(first);
    }

    private void onId(long id, String owner) {
        onIds(id, id, owner);
    }

    void onSplitIds(SplitID ids) {
        String owner = "the split at " + world.now() + " ns";
        onId(ids.getNewRegionId(), owner);
        for (int i = 0; i < ids.getNewPeerIdsCount(); i++) {
            onId(ids.getNewPeerIds(i), "peer " + i + " of " + owner);
        }
    }

    void onRecoveryPlan(RecoveryPlan plan) {
        for (org.pdtoolkit.wire.metapb.Region created : plan.getCreatesList()) {
            world.count("recovery.region recreated");
            checkCoversNoData(created);
            String owner =
                    "the region of recovery step "
                            + plan.getStep()
                            + " at "
                            + RegionMessages.bytes(created.getStartKey());
            onId(created.getId(), owner);
            onId(created.getPeers(0).getId(), "the peer of " + owner);
        }
        plan.getDemotesList().forEach(demotion -> world.count("recovery.voters demoted"));
    }

    /** Records a heartbeat that the leader refused because it has no record of the store. */
    void onUnknownStore(long storeId) {
        world.count("store.unknown to PD");
        heardAt.put(storeId, world.now());
    }

    /** Checks that no store has data in the range, unless an administrator has given it up. */
    private void checkCoversNoData(org.pdtoolkit.wire.metapb.Region created) {
        for (long id : model.storesWithData(created)) {
            world.check(
                    mayGiveUp(id) || isTombstone(id),
                    () -> "an empty region covers live data of store " + id);
        }
    }

    // ---- no operator takes a quorum away ------------------------------------------------------

    /**
     * Checks a command against the heartbeat on which it is based. PD cannot know of a failure that
     * no heartbeat has reported yet.
     */
    void onCommand(Command command) {
        Region region = command.region();
        RegionHeartbeatResponse message = CommandMessages.message(command).build();
        world.trace(Arrays.hashCode(message.toByteArray()));
        world.count("operator.command");
        Predicate<Peer> healthy =
                peer -> region.down(peer.getId()) == null && !region.isPending(peer.getId());
        world.check(
                !StoreModel.losesQuorum(RegionMessages.region(region), message, healthy),
                () ->
                        "an operator takes a quorum away: "
                                + command.action()
                                + " for "
                                + region.peers()
                                + " with down "
                                + region.downPeers()
                                + " and pending "
                                + region.pendingPeers());
        List<ChangePeer> changes = new ArrayList<>(message.getChangePeerV2().getChangesList());
        if (message.hasChangePeer()) {
            changes.add(message.getChangePeer());
        }
        for (ChangePeer change : changes) {
            Peer peer = change.getPeer();
            if (region.peer(peer.getId()) == null) {
                onId(peer.getId(), "region " + region.id() + " on store " + peer.getStoreId());
            }
        }
    }

    // ---- keyspaces and settings ---------------------------------------------------------------

    /** Checks that names and ids are unique, and that a keyspace in use keeps its id. */
    private void checkKeyspaces(StoredState before) {
        Map<String, Integer> ids = new HashMap<>();
        for (KeyspaceMeta keyspace : state.keyspaces()) {
            Bytes index = state.get(KeyPath.KEYSPACE_IDS + keyspace.getName());
            ids.put(keyspace.getName(), keyspace.getId());
            String owner = keyspace.getName() + " of " + keyspace.getCreatedAt();
            String first = keyspaceIds.computeIfAbsent(keyspace.getId(), id -> owner);
            world.check(
                    first.equals(owner),
                    () -> "a keyspace id repeats: " + keyspace.getId() + " was " + first);
            world.check(
                    Bytes.utf8(Integer.toString(keyspace.getId())).equals(index),
                    () -> "the name of keyspace " + keyspace.getId() + " points to " + index);
        }
        for (KeyspaceMeta old : before.keyspaces()) {
            world.check(
                    old.getState() == KeyspaceState.DISABLED
                            || Objects.equals(ids.get(old.getName()), old.getId()),
                    () -> "keyspace " + old.getName() + " is lost");
        }
    }

    /** Checks that no writer of the configuration, such as a store change, undoes a setting. */
    private void checkSettings(StoredState before) {
        long value = state.setting(COUNTER_SETTING);
        boolean isNew = counterValues.add(value);
        world.check(
                isNew || value == before.setting(COUNTER_SETTING),
                () -> "a setting went back to " + value);
    }

    void onSettingAcknowledged(long value) {
        world.check(
                counterValues.contains(value), () -> "an acknowledged setting is lost: " + value);
    }
}
