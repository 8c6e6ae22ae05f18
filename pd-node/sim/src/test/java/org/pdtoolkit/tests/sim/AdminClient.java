package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.operator.OperatorRequests;
import org.pdtoolkit.cluster.operator.SchedulerOptions;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreRegistration;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;

/**
 * A careless administrator, who changes stores, operators, schedulers, rules, settings and
 * keyspaces at random and starts unsafe recovery. Many of the requests must be refused.
 */
final class AdminClient extends AuditedClient {
    private static final long RECOVERY_MILLIS = 90_000;
    private static final long PLAN_MILLIS = 5_000;
    private static final List<SchedulerType> SCHEDULERS =
            List.of(
                    SchedulerType.EVICT_LEADER,
                    SchedulerType.GRANT_LEADER,
                    SchedulerType.SHUFFLE_LEADER,
                    SchedulerType.SHUFFLE_REGION,
                    SchedulerType.RANDOM_MERGE);

    /** Schedule settings that make a whole request invalid, alone or beside the stored ones. */
    private static final List<Map<String, Object>> INVALID_SETTINGS =
            List.of(
                    Map.of("low-space-ratio", 0.1),
                    Map.of("high-space-ratio", 0.9),
                    Map.of("max-store-down-time", "soon"),
                    Map.of("disable-raft-learner", "true"));

    private final Stores stores;
    private final ServerInvariants invariants;
    private boolean tuned;
    private boolean healed;
    private ServerProcess lastLeader;
    private long counter = 1_000;

    AdminClient(World world, Members members, Stores stores, ServerInvariants invariants) {
        super(world, members, 3 * World.SECOND);
        this.stores = stores;
        this.invariants = invariants;
    }

    @Override
    protected void next(Node target) {
        scheduleNext();
        if (stores.model.regions().isEmpty()) {
            return;
        }
        if (!tuned) {
            tune();
            return;
        }
        ServerProcess leader = members.leader();
        if (leader != null && leader != lastLeader) {
            // Destructive requests are most dangerous on a leader that has heard little so far.
            lastLeader = leader;
            recover(Set.of(anyStore()));
            return;
        }
        switch (world.random.nextInt(20)) {
            case 0 -> deleteAnyStore();
            case 1, 2 -> changeStore(anyStore());
            case 3, 4, 5, 6, 7 -> addOperator();
            case 8 -> changeScheduler(any(SCHEDULERS), anyStore());
            case 9 -> changeRule();
            case 18 -> destroyAnyStore();
            case 19 -> restartRemovedStore();
            case 14, 15 -> allocateIds((int) world.between(1, 2_000), invariants);
            case 10, 11 -> changeSetting();
            case 12, 13 -> changeKeyspace("ks" + world.random.nextInt(4));
            default -> {
                if (world.chance(0.2)) {
                    recover(Set.of(anyStore()));
                } else {
                    recoverIfNeeded();
                }
            }
        }
    }

    private long anyStore() {
        return any(stores.ids(store -> true));
    }

    private static ReplicatedConfig config(AuditedRequest request) {
        return new ReplicatedConfig(
                request, request, request.server.temporary, request.server::wallMillis);
    }

    private static StoreChanges storeChanges(AuditedRequest request) {
        return new StoreChanges(request, request.server.stores);
    }

    /** Shortens PD's waits and raises its limits, so that a run of minutes sees their effects. */
    void tune() {
        Map<String, String> waits =
                Map.of("split-merge-interval", "10s", "max-store-down-time", "30s");
        StoreChanges.NewLimit limit = new StoreChanges.NewLimit(120.0, 120.0);
        request("set store limit", request -> storeChanges(request).setAllLimits(limit));
        request(
                "set config",
                request -> config(request).merge("schedule", waits),
                (done, failure) -> tuned = failure == null);
    }

    /** Keeps moving peers at random, at most {@code perMinute} to and from each store. */
    void shuffleRegions(double perMinute) {
        StoreChanges.NewLimit limit = new StoreChanges.NewLimit(perMinute, perMinute);
        request("set store limit", request -> storeChanges(request).setAllLimits(limit));
        request(
                "add scheduler",
                request ->
                        new SchedulerRequests(request)
                                .add(SchedulerType.SHUFFLE_REGION, new SchedulerOptions(Map.of())));
    }

    void deleteAnyStore() {
        if (stores.model.regions().isEmpty()) {
            return;
        }
        long id = anyStore();
        boolean destroyed = stores.ids(StoreClient::isDestroyed).contains(id);
        request("delete store", request -> storeChanges(request).remove(id, destroyed));
    }

    /** Declares all stores failed. */
    void recoverWithoutAnyStore() {
        recover(invariants.state().stores().stream().map(Store::getId).collect(Collectors.toSet()));
    }

    /** Deletes a store with force, whether or not it runs. */
    private void destroyAnyStore() {
        long id = anyStore();
        Runnable refused = invariants.onRecoveryRequest(Set.of(id));
        request(
                "delete store with force",
                request -> storeChanges(request).remove(id, true),
                (done, failure) -> {
                    if (failure != null && AuditedRequest.isRefusal(failure)) {
                        refused.run();
                    }
                });
    }

    /** Deletes the tombstones, and starts a store that unsafe recovery has removed. */
    void restartRemovedStore() {
        if (invariants.recoveredStores().isEmpty()) {
            return;
        }
        long id = any(invariants.recoveredStores());
        Store old =
                Store.newBuilder().setId(id).setAddress("old-" + id).setVersion("8.5.0").build();
        request(
                "remove tombstones",
                request -> storeChanges(request).removeTombstones(),
                (done, failure) ->
                        request(
                                "restart removed store",
                                request ->
                                        new StoreRegistration(request, request.server.stores)
                                                .register(old)));
    }

    private void changeStore(long id) {
        Map<String, String> label = Map.of("zone", "z" + world.random.nextInt(4));
        switch (world.random.nextInt(4)) {
            case 0, 1 ->
                    request(
                            "cancel store deletion",
                            request -> storeChanges(request).cancelRemoval(id));
            case 2 ->
                    request(
                            "remove tombstones",
                            request -> storeChanges(request).removeTombstones());
            default ->
                    request(
                            "label store",
                            request -> storeChanges(request).setLabels(id, label, false));
        }
    }

    private void addOperator() {
        List<Region> regions = stores.model.regions();
        int index = world.random.nextInt(regions.size());
        long id = regions.get(index).getId();
        long from = any(regions.get(index).getPeersList()).getStoreId();
        long to = anyStore();
        OperatorRequests.Request operator =
                switch (world.random.nextInt(8)) {
                    case 0 -> new OperatorRequests.TransferLeader(id, from);
                    case 1 -> new OperatorRequests.TransferPeer(id, from, to);
                    case 2 ->
                            new OperatorRequests.AddPeer(
                                    id, to, any(List.of(PeerRole.VOTER, PeerRole.LEARNER)));
                    case 3, 4 -> new OperatorRequests.RemovePeer(id, from);
                    case 5 ->
                            new OperatorRequests.Merge(
                                    id, regions.get((index + 1) % regions.size()).getId());
                    case 6 -> new OperatorRequests.Split(id, "approximate", List.of());
                    default -> new OperatorRequests.ScatterRegion(id, "");
                };
        add(operator);
    }

    /** Moves all peers of a region to these stores. */
    void moveRegion(long regionId, List<Long> storeIds) {
        Map<Long, Rule.Role> roles = new TreeMap<>();
        storeIds.forEach(id -> roles.put(id, Rule.Role.VOTER));
        add(new OperatorRequests.TransferRegion(regionId, roles));
    }

    private void add(OperatorRequests.Request operator) {
        request(
                "add operator",
                request ->
                        request.query(state -> {
                            operator.start(state);
                            return null;
                        }));
    }

    private void changeScheduler(SchedulerType type, long storeId) {
        SchedulerOptions options = new SchedulerOptions(Map.of("store_id", storeId));
        if (world.chance(0.5)) {
            request("add scheduler", request -> new SchedulerRequests(request).add(type, options));
        } else {
            request(
                    "remove scheduler",
                    request -> new SchedulerRequests(request).remove(type.text()));
        }
    }

    /** Sets or deletes a rule for an extra replica. A count of 0 is invalid. */
    private void changeRule() {
        RuleInput rule =
                new RuleInput(
                        "sim",
                        "extra",
                        0,
                        false,
                        "",
                        "",
                        any(List.of("learner", "follower")),
                        false,
                        world.random.nextInt(3),
                        List.of(),
                        List.of(),
                        "",
                        0,
                        0);
        boolean set = world.chance(0.5);
        request(
                "change rule",
                request -> {
                    RuleRequests rules = new RuleRequests(request, request.server::wallMillis);
                    return set ? rules.set(List.of(rule)) : rules.delete("sim", "extra");
                });
    }

    private void changeSetting() {
        long value = ++counter;
        if (world.chance(0.3)) {
            Map<String, Object> replication =
                    any(
                            List.of(
                                    Map.of("max-replicas", any(List.of(0L, 2L, 3L, 3L, 5L))),
                                    Map.of("location-labels", any(List.of("zone", ""))),
                                    Map.of("enable-placement-rules", any(List.of("true", "false"))),
                                    Map.of("isolation-level", "rack")));
            request("set config", request -> config(request).merge("replication", replication));
        } else if (world.chance(0.2)) {
            Map<String, Object> paused = Map.of("schedule.region-schedule-limit", 0L);
            request("set config with TTL", request -> config(request).setTemporary(paused, 10));
        } else {
            Map<String, Object> values = new TreeMap<>();
            values.put(ServerInvariants.COUNTER_SETTING, value);
            values.put("enable-joint-consensus", Boolean.toString(world.chance(0.7)));
            if (world.chance(0.5)) {
                values.putAll(any(INVALID_SETTINGS));
            }
            request(
                    "set config",
                    request -> config(request).merge("schedule", values),
                    (done, failure) -> {
                        if (failure == null) {
                            invariants.onSettingAcknowledged(value);
                        }
                    });
        }
    }

    private void changeKeyspace(String name) {
        if (world.chance(0.5)) {
            Map<String, String> config =
                    world.chance(0.7)
                            ? Map.of(KeyspaceDirectory.GC_MODE, KeyspaceDirectory.KEYSPACE_LEVEL_GC)
                            : Map.of();
            request(
                    "create keyspace",
                    request -> request.keyspaces().create(OptionalLong.empty(), name, config));
        } else {
            KeyspaceState state = KeyspaceState.forNumber(any(List.of(0, 0, 1, 1, 2, 3)));
            request(
                    "change keyspace state",
                    request -> request.keyspaces().updateState(name, state));
        }
    }

    /** Requests unsafe recovery from the loss of the destroyed stores, if a region needs it. */
    void recoverIfNeeded() {
        if (stores.model.unavailableRegions() == 0) {
            return;
        }
        removeDestroyedStores();
    }

    /** Requests unsafe recovery from the loss of the destroyed stores that PD lists. */
    void removeDestroyedStores() {
        invariants.state().stores().stream()
                .filter(Store::getPhysicallyDestroyed)
                .forEach(store -> stores.stopForGood(store.getId()));
        Set<Long> lost = new TreeSet<>(stores.ids(StoreClient::isDestroyed));
        if (lost.isEmpty()) {
            return;
        }
        request(
                "list stores",
                request -> request.query(state -> state.recovery().unregistered().ids()),
                (unregistered, failure) -> {
                    if (failure == null) {
                        List<Long> listed = new ArrayList<>(unregistered);
                        invariants.state().stores().forEach(store -> listed.add(store.getId()));
                        boolean unlisted = lost.retainAll(listed);
                        boolean recovered = invariants.state().get(KeyPath.RECOVERED) != null;
                        recover(lost, unlisted, healed && recovered);
                    }
                });
    }

    /** Stops the random requests. From now on, the administrator knows that all stores are up. */
    @Override
    void stop() {
        super.stop();
        healed = true;
    }

    private void recover(Set<Long> failed) {
        recover(failed, false, false);
    }

    /**
     * @param sure whether to confirm that the keys which no store reports are lost
     */
    private void recover(Set<Long> failed, boolean autoDetect, boolean sure) {
        UnsafeRecovery.Request wanted =
                new UnsafeRecovery.Request(failed, autoDetect, RECOVERY_MILLIS, PLAN_MILLIS, sure);
        Set<Long> declared = new TreeSet<>(failed);
        if (autoDetect) {
            declared.addAll(stores.ids(StoreClient::isDestroyed));
        }
        Runnable refused = invariants.onRecoveryRequest(declared);
        request(
                "start recovery",
                request -> recovery(request).start(wanted),
                (done, failure) -> {
                    if (failure != null && AuditedRequest.isRefusal(failure)) {
                        refused.run();
                        if (healed
                                && failure instanceof ApiException error
                                && error.row() == RequestErrors.RECOVERY_NO_SURVIVOR) {
                            stores.add();
                        }
                        // Showing the progress also ends a recovery that has timed out.
                        request("show recovery", request -> recovery(request).show());
                    }
                });
    }

    private static RecoveryRequests recovery(AuditedRequest request) {
        return new RecoveryRequests(request, request.server.stores, request.server::wallNanos);
    }
}
