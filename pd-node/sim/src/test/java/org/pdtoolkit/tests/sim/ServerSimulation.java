package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.metapb.Region;

/**
 * Runs whole PD servers with stores and administrators from one seed. Injects faults and restores
 * backups while {@link ServerInvariants} checks each event, then stops the faults and checks that
 * the cluster recovers.
 */
class ServerSimulation implements Scenario {
    private static final long HEALING_MAX = 400 * World.SECOND;

    final World world;
    final Stores stores;
    final ServerInvariants invariants;
    final Members members;
    final AdminClient admin;
    final GcClient gc;
    private final StoreCacheClient storeCache;

    ServerSimulation(long seed) {
        this(seed, false);
    }

    ServerSimulation(long seed, boolean operated) {
        world = new World(seed);
        stores = new Stores(world);
        invariants = new ServerInvariants(world, stores.model);
        members = new Members(world, invariants, operated);
        admin = new AdminClient(world, members, stores, invariants);
        gc = new GcClient(world, members, invariants);
        storeCache = new StoreCacheClient(world, members, stores);
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public void run() {
        List<FailureLog.Entry> internalErrors = FailureLog.entries();
        Predicate<Node> current = members::isCurrent;
        world.afterEvent(() -> {
            invariants.afterEvent(members.nodes, current);
            storeCache.observe(invariants.state());
        });
        members.start();
        storeCache.start();
        gc.start();
        play();
        world.check(
                FailureLog.entries().stream()
                        .allMatch(entry ->
                                internalErrors.contains(entry)
                                        || addsOnlyAKill(entry, internalErrors)),
                () -> "a server caught an internal error: " + FailureLog.entries());
        stores.model.counts().forEach(world::count);
    }

    /**
     * Returns whether the only new error of a source is {@link Node.Killed}. A future can catch
     * that and run its handlers, which a killed process would not.
     */
    private static boolean addsOnlyAKill(FailureLog.Entry entry, List<FailureLog.Entry> before) {
        long earlier =
                before.stream()
                        .filter(old -> old.source().equals(entry.source()))
                        .mapToLong(FailureLog.Entry::count)
                        .sum();
        return entry.count() == earlier + 1
                && entry.lastError().startsWith(Node.Killed.class.getName());
    }

    /** Starts the stores, causes the run's trouble, and checks that the cluster recovers. */
    void play() {
        stores.start(members, invariants);
        admin.start();
        trouble(world.between(20, 60));
        if (world.chance(0.3)) {
            backUpAndRestore();
            trouble(world.between(15, 35));
        }
        heal();
        checkRegionFiles();
        if (world.chance(0.3)) {
            // The stores are cut off by now, as by a firewall.
            world.runFor(22 * World.SECOND);
            admin.recoverWithoutAnyStore();
            world.runFor(World.SECOND);
        }
    }

    private void trouble(long seconds) {
        for (long second = 0; second < seconds; second++) {
            world.runFor(World.SECOND);
            if (world.chance(0.15)) {
                stores.injectFault();
            }
            if (world.chance(0.06)) {
                members.injectFault();
            }
        }
    }

    private void backUpAndRestore() {
        if (world.chance(0.7)) {
            // Back up during a scale-in, so that the restored leader finds an Offline store.
            admin.deleteAnyStore();
            world.runFor(World.SECOND / 10);
        }
        ServerProcess leader = members.leader();
        StoredState state = invariants.state();
        if (leader == null
                || !leader.driver.bootstrapped()
                || leader.node.runtime().machine().revision() != state.revision()) {
            return;
        }
        Backup backup = Backup.of(leader.node, invariants);
        trouble(world.logUniform(1, 20));
        world.count("restore");
        members.replace(backup);
        // Let the responses of the old members arrive before forgetting what they promised.
        world.runFor(3 * World.SECOND);
        invariants.onNewHistory(backup.barriers());
        if (world.chance(0.5)) {
            stores.hibernate();
        }
        members.start();
    }

    /**
     * Stops the faults, and checks that regions, GC, the region cache and the resolved TS recover.
     */
    void heal() {
        admin.stop();
        gc.stop();
        await("no PD leader", () -> members.leader() != null, () -> {});
        await(
                "regions stay unavailable",
                () -> !stores.model.regions().isEmpty() && stores.model.unavailableRegions() == 0,
                admin::recoverIfNeeded);
        long advances = gc.advances();
        await(
                "GC does not advance",
                () -> gc.advances() > advances,
                () -> gc.advance(GcScope.NO_KEYSPACE));
        await(
                "the region cache differs from the stores",
                this::cacheIsCurrent,
                stores::reportRegions);
        admin.restartRemovedStore();
        awaitEndOfHolds();
        awaitResolvedTs();
    }

    /** Runs GC in one scope after another. Each hold must end while the later ones last. */
    void awaitEndOfHolds() {
        if (invariants.state().get(KeyPath.RECOVERED) == null) {
            return;
        }
        for (long keyspace : gc.scopes()) {
            await(
                    "the GC hold of keyspace " + keyspace + " does not end",
                    () -> gc.isServed(keyspace),
                    () -> gc.collectUpToNow(keyspace));
        }
        world.count("gc.holds ended");
    }

    /** Checks that the min resolved TS follows the stores, while removed stores keep running. */
    private void awaitResolvedTs() {
        long target = Timestamps.of(world.wallMillis(), 0);
        boolean[] reached = {false};
        await(
                "the min resolved TS does not advance",
                () -> reached[0],
                () -> {
                    stores.reportRegions();
                    ServerProcess leader = members.leader();
                    if (leader != null) {
                        leader.enter(
                                () -> reportResolvedTs(leader, target, () -> reached[0] = true));
                    }
                });
    }

    private void reportResolvedTs(ServerProcess leader, long target, Runnable onReached) {
        for (long id : storeCache.tombstones()) {
            if (!leader.stores.contains(id) && stores.model.peerCount(id) == 0) {
                world.count("store.heartbeat after its tombstone was deleted");
                leader.stores.onUnregisteredHeartbeat(id);
            }
        }
        stores.ids(store -> !store.isDestroyed())
                .forEach(id -> leader.timestamps.resolved(id, target));
        // A cluster that is not initialized has the largest unsigned value.
        CompletableFuture<Void> unused =
                leader.timestamps
                        .minResolved()
                        .thenAccept(resolved -> {
                            if (Long.compareUnsigned(resolved, target) >= 0) {
                                onReached.run();
                            }
                        });
    }

    /** Repeats {@code step} every second, without faults, until the condition holds. */
    void await(String problem, BooleanSupplier condition, Runnable step) {
        long end = world.now() + HEALING_MAX;
        while (true) {
            world.check(world.now() < end, () -> "healed, but " + problem);
            members.heal();
            stores.heal();
            stores.restartUnknown();
            step.run();
            world.runFor(World.SECOND / 10);
            if (condition.getAsBoolean()) {
                return;
            }
            world.runFor(World.SECOND);
        }
    }

    private boolean cacheIsCurrent() {
        ServerProcess leader = members.leader();
        return leader != null && cache(leader).equals(stores.model.regions());
    }

    private static List<Region> cache(ServerProcess server) {
        return server.cluster.regions().scan(KeySpan.ALL, 0).stream()
                .map(RegionMessages::region)
                .toList();
    }

    /** Leaves out the unchanged first region, which a leader reads from the replicated store. */
    private List<Region> regionsToPersist(ServerProcess server) {
        List<Region> replicated = invariants.state().firstRegions();
        return cache(server).stream().filter(region -> !replicated.contains(region)).toList();
    }

    /** Checks that the leader still knows its regions after a power loss, without heartbeats. */
    private void checkRegionFiles() {
        stores.freeze();
        world.runFor(3 * World.SECOND);
        ServerProcess before = members.leader();
        if (before == null || before.regionFile.hasFailed()) {
            return;
        }
        List<Region> known = regionsToPersist(before);
        before.node.losePower();
        before.node.start();
        world.runFor(2 * World.SECOND);
        ServerProcess after = members.process(before.node);
        if (after.isAlive()) {
            world.count("region file.reloaded");
            List<Region> loaded = regionsToPersist(after);
            world.check(
                    loaded.equals(known),
                    () ->
                            "a restart lost regions: "
                                    + known.stream()
                                            .filter(region -> !loaded.contains(region))
                                            .map(Region::getId)
                                            .toList());
        }
    }

    @Override
    public String toString() {
        return members.nodes.toString();
    }
}
