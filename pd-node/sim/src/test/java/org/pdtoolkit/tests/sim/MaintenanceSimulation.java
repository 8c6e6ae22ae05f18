package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tests.sim.RestartOperator.Phase;

/**
 * Restarts nine stores in three zones under load, zone by zone, while a rival operator restarts
 * single stores, schedulers move peers and the PD leader is killed. One store of the last zone does
 * not come back, and its maintenance has to expire.
 *
 * <p>Four times a second, each region must be available, and must have a quorum without all the
 * stores that PD has allowed to stop.
 */
final class MaintenanceSimulation extends ServerSimulation {
    private static final int STORES = 9;
    private static final long STEP_MAX = 900 * World.SECOND;

    /** The stores that PD has allowed to stop, each with the time until which that holds. */
    final Map<Long, Long> mayStop = new TreeMap<>();

    private final Map<ServerProcess, MaintenanceRequests> services = new HashMap<>();
    private final RestartOperator alice = new RestartOperator(this, "alice");
    private final RestartOperator bob = new RestartOperator(this, "bob");

    /** The stores that bob leaves alone, because alice wants them next or they are lost. */
    private List<Long> reserved = List.of();

    private boolean started;
    private boolean competing;

    MaintenanceSimulation(long seed) {
        super(seed);
    }

    /** Returns the node's service. Its checks take a while, as in a large cluster. */
    MaintenanceRequests requests(Node node) {
        return services.computeIfAbsent(
                members.process(node),
                server -> {
                    Executor slow =
                            scan -> server.after(world.logUniform(1, 900) * World.MILLI, scan);
                    return new MaintenanceRequests(server.cluster, slow);
                });
    }

    @Override
    void play() {
        setUp();
        alice.start();
        bob.start();
        started = true;
        competing = true;
        long killIn = world.between(0, 2);
        for (int zone = 0; zone < 3; zone++) {
            String name = "z" + zone;
            List<Long> ids = stores.ids(client -> client.isInZone(name));
            alice.doomed = zone == 2 ? ids.getLast() : 0;
            restart(ids, zone == killIn);
        }
        awaitExpiry(alice.doomed);
        competing = false;
        until("bob to finish", () -> bob.phase == Phase.IDLE);
        until("the lost store to be replaced", () -> stores.model.peerCount(alice.doomed) == 0);
        until("all records to be gone", () -> stores.ids(c -> hasRecord(c.id())).isEmpty());
    }

    private void setUp() {
        members.heal();
        gc.stop();
        stores.start(members, invariants, STORES);
        until("all stores to register", () -> invariants.state().stores().size() == STORES);
        admin.tune();
        if (world.chance(0.7)) {
            // Without this setting, zones hold majorities, and stores must restart one by one.
            ServerProcess leader = members.leader();
            CompletableFuture<Void> stored =
                    new ReplicatedConfig(
                                    leader.cluster,
                                    leader.driver,
                                    leader.temporary,
                                    leader::wallMillis)
                            .merge("replication", Map.of("location-labels", "zone"));
            until("location-labels", stored::isDone);
            stored.join();
        }
        world.runFor(40 * World.SECOND);
        admin.shuffleRegions(4);
    }

    private void checkQuorums() {
        mayStop.values().removeIf(until -> until <= world.now());
        world.check(stores.model.unavailableRegions() == 0, "a region is unavailable");
        world.check(
                mayStop.isEmpty() || stores.model.quorumsSurvive(mayStop.keySet()),
                () -> "a quorum depends on stores that may stop: " + mayStop.keySet());
    }

    /** Has alice restart the stores together or, if PD says that is never safe, one by one. */
    private void restart(List<Long> ids, boolean killLeader) {
        long end = world.now() + STEP_MAX;
        reserved = ids;
        Phase killAt = world.any(List.of(Phase.BEGINNING, Phase.EVICTING, Phase.STOPPED));
        boolean kill = killLeader;
        do {
            world.check(world.now() < end, () -> "PD keeps refusing " + ids);
            until("bob to release the stores", () -> Collections.disjoint(bob.batch, ids));
            alice.restart(ids);
            until("alice to get on", () -> alice.phase == killAt || alice.phase == Phase.IDLE);
            if (kill && alice.phase == killAt) {
                kill = false;
                killLeader();
            }
            until("alice to finish " + ids, () -> alice.phase == Phase.IDLE);
            if (alice.tooLarge && ids.size() > 1) {
                for (long id : ids) {
                    restart(List.of(id), kill);
                    kill = false;
                }
                return;
            }
        } while (!alice.restarted);
        world.count(ids.size() > 1 ? "batch.zone" : "batch.single store");
    }

    private void killLeader() {
        world.runFor(world.between(0, 2 * World.SECOND));
        until("a PD leader", () -> members.leader() != null);
        Node leader = members.leader().node;
        world.count("fault.leader killed");
        leader.kill();
        world.at(world.between(1, 20) * World.SECOND, "restart", leader::start);
    }

    /** Checks that the lost store keeps its peers and its record until the record expires. */
    private void awaitExpiry(long lost) {
        Long expires = mayStop.get(lost);
        world.check(expires != null, "the restart took longer than the maintenance");
        killLeader();
        int peers = stores.model.peerCount(lost);
        while (world.now() < expires) {
            world.check(hasRecord(lost), "the record is gone before its time");
            world.check(stores.model.peerCount(lost) >= peers, "repair was not held off");
            step();
        }
        world.count("repair.peers held", peers);
        until("the record to expire", () -> !hasRecord(lost));
        world.check(world.now() < expires + 60 * World.SECOND, "the record expired late");
        world.count("record.expired");
    }

    private boolean hasRecord(long id) {
        return invariants.state().get(KeyPath.storeMaintenancePath(id)) != null;
    }

    private void until(String goal, BooleanSupplier reached) {
        long end = world.now() + STEP_MAX;
        while (!reached.getAsBoolean()) {
            world.check(world.now() < end, () -> "timed out waiting for " + goal);
            step();
        }
    }

    private void step() {
        if (competing && bob.phase == Phase.IDLE && world.chance(0.03)) {
            List<Long> free = new ArrayList<>(stores.ids(client -> true));
            free.removeAll(reserved);
            bob.restart(List.of(world.any(free)));
        }
        world.runFor(World.SECOND / 4);
        if (started) {
            checkQuorums();
        }
    }
}
