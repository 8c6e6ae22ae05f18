package org.pdtoolkit.schedule.sim;

import static org.pdtoolkit.schedule.sim.ClusterShape.MINUTE;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.sim.ClusterShape.Node;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits.Change;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Checks that drains and repairs finish, on a random {@link ClusterShape} in virtual time.
 *
 * <p>Stores are deleted, and a store or a whole zone may be lost for good. For some minutes, stores
 * restart, fall behind, fill up and go into maintenance, leaders move, and the PD leader changes.
 * Then the faults stop, but one store may stay full, slow, busy, stalled or in maintenance. All
 * that {@link RepairOracle} finds possible must then be done within {@link #bound}.
 */
final class ProgressSimulation {
    private static final long STEP_MILLIS = 1_000;
    private static final long GIB = 1L << 30;

    /** The longest time that a {@link SimWorld} takes for one move, if no store is slow. */
    private static final long MOVE_MILLIS = 40_000;

    /** The longest time for which TiKV sets is_busy after a start. */
    private static final long BUSY_MILLIS = 5 * MINUTE;

    /** How long an operator for one of the regions may run before it times out. */
    private static final long TIMEOUT_MILLIS =
            Step.slowTimeoutMillis(96) + 4 * Step.fastTimeoutMillis(96);

    private final SplittableRandom random;
    private final ClusterShape shape;
    private final SimWorld world;
    private final RepairOracle oracle;
    private final RegionIndex cache = new RegionIndex();
    private final Set<Long> lost = new TreeSet<>();
    private final Map<Long, Region> lastReports = new HashMap<>();

    /** The regions that send a heartbeat as soon as their state changes. */
    private final Set<Long> changing = new TreeSet<>();

    private Scheduling pd;
    private long ids = 1_000;
    private long now = 100_000_000;
    private RuntimeException failure;

    /** Null in majority mode. */
    private final TwoSites sites;

    private ProgressSimulation(long seed, boolean twoSites) {
        random = new SplittableRandom(seed);
        shape = new ClusterShape(random, twoSites);
        world = new SimWorld(random, () -> ++ids);
        sites =
                twoSites
                        ? new TwoSites(
                                world,
                                shape.nodes.values().stream().map(node -> node.info).toList())
                        : null;
        oracle = new RepairOracle(shape, world);
        shape.regions(() -> ++ids).forEach(world::add);
    }

    /** Returns a description of the work that was not done in time, or null if there is none. */
    static String violation(long seed) {
        return violation(seed, false);
    }

    static String violation(long seed, boolean twoSites) {
        String violation = new ProgressSimulation(seed, twoSites).run();
        return violation == null ? null : "seed " + seed + ": " + violation;
    }

    private String run() {
        loseStores();
        elect();
        long calm = now + MINUTE * (1 + random.nextInt(6));
        while (now < calm) {
            makeTrouble();
            step();
        }
        stopFaults();
        long bound = bound();
        if (!finishesBy(calm + bound)) {
            // PD has done its part for the commands that wait at a slow store. Those that it sends
            // later do not extend the bound again, so a livelock still fails.
            bound += world.backlogMillis();
            if (!finishesBy(calm + bound)) {
                return describe(oracle.unfinished(now).get(0), bound);
            }
        }
        if (sites != null && lost.isEmpty() && !returnsToSync()) {
            return "dr-auto-sync stays in state " + sites.state();
        }
        return failure == null ? null : failure + " at " + failure.getStackTrace()[0];
    }

    /** Runs until the work is done or the deadline has passed. Asks the oracle every ten steps. */
    private boolean finishesBy(long deadline) {
        while (now % (10 * STEP_MILLIS) != 0 || !oracle.unfinished(now).isEmpty()) {
            if (now > deadline + 10 * STEP_MILLIS) {
                return oracle.unfinished(now).isEmpty();
            }
            step();
        }
        return true;
    }

    private boolean returnsToSync() {
        for (Node node : shape.nodes.values()) {
            node.maintenance = null;
            publish(node);
        }
        long end = now + MINUTE;
        while (now < end && sites.state() != DrState.SYNC) {
            step();
        }
        return sites.state() == DrState.SYNC;
    }

    private void loseStores() {
        Node first = shape.anyNode();
        int kind = random.nextInt(4);
        long since = now - random.nextLong(random.nextInt(4) == 0 ? 30 * MINUTE : 600 * MINUTE);
        for (Node node : shape.nodes.values()) {
            boolean zone = kind == 1 && !node.zone().isEmpty() && node.zone().equals(first.zone());
            if (zone || (kind <= 1 && node == first)) {
                lost.add(node.id());
                world.dead.put(node.id(), since);
            }
        }
    }

    /** Elects a PD leader, whose persisted store heartbeats are up to five minutes old. */
    private void elect() {
        cache.startLeadership();
        Cluster cluster = new Cluster(cache, () -> ++ids, random.split());
        cluster.now(now);
        cluster.settings(shape.settings);
        cluster.failures().listener((component, e) -> failure = new RuntimeException(e));
        if (shape.tiflash) {
            Rule rule =
                    Rule.of("tiflash", "all", Rule.Role.LEARNER, 1)
                            .withConstraints(LabelConstraint.in("engine", "tiflash"));
            cluster.rules(cluster.rules().with(Map.of(rule.key(), rule), Map.of()));
        }
        if (sites != null) {
            TwoSites.setRules(cluster, shape.replicas);
        }
        pd = new Scheduling(cluster);
        // No region is hot, and this scheduler's search would take a quarter of the time.
        pd.schedulers().pause(SchedulerType.BALANCE_HOT_REGION.text(), 86_400);
        for (Node node : shape.nodes.values()) {
            Store store = new Store(node.info);
            store.inherit(now);
            store.restoreLastHeartbeat(
                    world.dead.getOrDefault(node.id(), now) - random.nextLong(5 * MINUTE));
            cluster.stores().put(store);
            publish(node);
        }
    }

    /** Applies the store's records to the PD leader. */
    private void publish(Node node) {
        Cluster cluster = pd.cluster();
        cluster.stores().get(node.id()).info(node.info);
        cluster.stores().get(node.id()).weights(node.weight, node.weight);
        cluster.limits().rate(node.id(), Change.ADD_PEER, node.addLimit);
        cluster.limits().rate(node.id(), Change.REMOVE_PEER, node.offline() ? 1e8 : 15);
        pd.maintenance().set(node.id(), node.maintenance);
    }

    private void makeTrouble() {
        Node node = shape.anyNode();
        switch (random.nextInt(150)) {
            case 0 -> elect();
            case 1 -> world.dead.putIfAbsent(node.id(), now);
            case 2, 3 -> restartStores();
            case 4 -> world.slow.put(node.id(), 500 + random.nextLong(2_500));
            case 5 -> world.full.add(node.id());
            case 6 -> beginMaintenance(node);
            case 7 -> delete(node);
            case 8, 9, 10, 11, 12, 13, 14, 15 -> {
                List<Long> regions = List.copyOf(world.regions.keySet());
                long id = regions.get(random.nextInt(regions.size()));
                if (world.regions.get(id).quorum(now) && world.leadAny(world.regions.get(id))) {
                    changing.add(id);
                }
            }
            default -> {}
        }
    }

    private void restartStores() {
        for (Node node : shape.nodes.values()) {
            if (!lost.contains(node.id()) && world.dead.remove(node.id()) != null) {
                node.busyUntil = now + random.nextLong(BUSY_MILLIS);
            }
        }
    }

    private void beginMaintenance(Node node) {
        if (shape.nodes.values().stream().allMatch(other -> other.maintenance == null)) {
            node.maintenance =
                    new Maintenance(
                            now,
                            now + 7 * 1_440 * MINUTE,
                            "admin",
                            0,
                            sites != null && random.nextBoolean());
            publish(node);
        }
    }

    private void delete(Node node) {
        if (shape.nodes.values().stream().filter(Node::offline).count() < 2) {
            node.info = node.info.withState(NodeState.REMOVING);
            publish(node);
        }
    }

    private void stopFaults() {
        restartStores();
        world.slow.clear();
        world.full.clear();
        for (Node node : shape.nodes.values()) {
            node.maintenance = null;
            publish(node);
        }
        Node node = shape.anyNode();
        switch (random.nextInt(12)) {
            case 0 -> world.full.add(node.id());
            case 1 -> world.slow.put(node.id(), 500 + random.nextLong(2_500));
            case 2 -> node.busyUntil = Long.MAX_VALUE;
            case 3 -> world.stalled.add(node.id());
            case 4 -> beginMaintenance(node);
            default -> {}
        }
        if (lost.isEmpty() || random.nextBoolean()) {
            delete(shape.anyNode());
        }
        if (random.nextBoolean()) {
            elect();
        }
    }

    /** Returns the time that the remaining work may take, judging by the limits. */
    private long bound() {
        long downMillis = shape.settings.millis(Setting.MAX_STORE_DOWN_TIME);
        long slots = shape.settings.count(Setting.REPLICA_SCHEDULE_LIMIT);
        // Heartbeats arrive, operators for stopped stores end, and restarted stores catch up.
        long wait = 3 * MINUTE + BUSY_MILLIS;
        long untilDown = 0;
        for (long since : world.dead.values()) {
            untilDown = Math.max(untilDown, since + downMillis - now);
        }
        double rate = 15;
        boolean obstructed = !world.stalled.isEmpty();
        long moves = 0;
        for (Node node : shape.nodes.values()) {
            rate = Math.min(rate, node.addLimit);
            obstructed |= node.maintenance != null || node.busyUntil == Long.MAX_VALUE;
            moves += node.offline() || lost.contains(node.id()) ? world.peers(node.id()) : 0;
        }
        // A better located store that takes no peers is awaited for max-store-down-time.
        wait += untilDown + (obstructed ? downMillis : 0);
        if (!world.stalled.isEmpty() || !world.full.isEmpty()) {
            // A copy that does not finish times out, is resumed once, and may occupy a slot.
            wait += 2 * TIMEOUT_MILLIS * (2 + moves / slots);
        }
        long commandMillis = world.slow.values().stream().mapToLong(Long::longValue).sum();
        double each = MINUTE / rate + (double) MOVE_MILLIS / (double) slots + 10.0 * commandMillis;
        return wait + Math.round(each * (double) moves) + MOVE_MILLIS;
    }

    private void step() {
        now += STEP_MILLIS;
        long second = now / STEP_MILLIS;
        world.now(now);
        pd.cluster().now(now);
        for (Node node : shape.nodes.values()) {
            if ((second + 7 * node.id()) % 10 == 0 && world.alive(node.id())) {
                beat(node);
            }
        }
        changing.addAll(second % 5 == 0 ? world.elect() : List.of());
        changing.addAll(world.executeQueued());
        for (Map.Entry<Long, SimulatedRegion> region : world.regions.entrySet()) {
            boolean due = (second + region.getKey()) % 60 == 0;
            if ((due || changing.contains(region.getKey())) && region.getValue().quorum(now)) {
                report(region.getKey(), due);
            }
        }
        if (sites != null) {
            sites.tick(pd.cluster());
        }
        pd.tick(now, () -> false);
        if (sites != null) {
            TwoSites.checkEvictions(pd);
        }
        pd.takeCommands().forEach(world::enqueue);
    }

    private void beat(Node node) {
        if (sites != null) {
            sites.onHeartbeat(node.id());
        }
        long capacity = node.capacityGib * GIB;
        long used = cache.onStore(node.id()).sizeMib() << 20;
        long free = Math.round((1 - node.usedRatio) * (double) capacity) - used;
        pd.storeHeartbeat(
                node.id(),
                new StoreStats(
                        capacity,
                        world.full.contains(node.id()) ? capacity / 50 : free,
                        used,
                        cache.onStore(node.id()).count(),
                        0,
                        0,
                        now < node.busyUntil,
                        false,
                        world.slow.getOrDefault(node.id(), 0L) > 2_000 ? 100 : 1,
                        Map.of(),
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        10));
    }

    private void report(long id, boolean due) {
        Region report = world.reportWithLag(id);
        if (report == null) {
            return;
        }
        Region last = lastReports.put(id, report);
        if (due
                || last == null
                || !last.epoch().equals(report.epoch())
                || !last.leader().equals(report.leader())
                || !last.pendingPeers().equals(report.pendingPeers())) {
            pd.regionHeartbeat(report);
        }
        if (report.pendingPeers().stream().noneMatch(peer -> world.alive(peer.storeId()))) {
            changing.remove(id);
        }
    }

    private String describe(Region region, long bound) {
        Set<String> reasons = new TreeSet<>();
        pd.patrol()
                .explain(
                        cache.get(region.id()),
                        (by, reason, regionId, storeId) -> reasons.add(storeId + " " + reason));
        return ("region %s is not %s after %s s: %s, leader on %s\nreasons %s\noperator %s\n"
                        + "last operator %s\nstores %s\ndead %s, full %s, slow %s, stalled %s;"
                        + " isolated %s, rules %s")
                .formatted(
                        region.id(),
                        region.peers().stream().anyMatch(peer -> lost.contains(peer.storeId()))
                                ? "repaired"
                                : "drained",
                        bound / 1_000,
                        region.peers().stream().map(p -> p.storeId() + " " + p.role()).toList(),
                        region.leader().storeId(),
                        reasons,
                        pd.operators().get(region.id()),
                        pd.operators().record(region.id()),
                        shape.nodes.values(),
                        lost,
                        world.full,
                        world.slow,
                        world.stalled,
                        shape.isolated,
                        shape.settings.enabled(Setting.ENABLE_PLACEMENT_RULES));
    }
}
