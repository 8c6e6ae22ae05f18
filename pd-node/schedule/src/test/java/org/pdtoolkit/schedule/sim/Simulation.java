package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Simulates a cluster and its scheduling in virtual time, deterministically from one seed.
 *
 * <p>Faults are injected for forty minutes. Stores die and return (at most one at a time, so that
 * any quorum loss is PD's fault), fill up, or report late. Heartbeats and commands are delayed,
 * duplicated, reordered or dropped. Leaders move on their own, regions grow and split, and one
 * store may be taken offline. The PD leader changes, and its successor starts with a stale region
 * cache. Then the faults stop: every region must get all its replicas, each in a separate zone, and
 * PD must stop sending commands.
 *
 * <p>Invariants: no command makes a region lose its quorum, and PD's view of a region never moves
 * backward while the PD leader stays the same. No command gives a leader or a peer to a store that
 * may take none; for that, odd seeds also scatter regions, evict leaders and begin maintenance.
 */
final class Simulation {
    private static final long STEP_MILLIS = 500;

    /**
     * Once in this many simulation steps, the region patrol runs out of time, as on a slow machine.
     */
    private static final long SLOW_STEPS = 7;

    private static final long TROUBLE_MILLIS = 2_400_000;
    private static final long PATIENCE_MILLIS = 4 * 3_600_000;
    private static final long QUIET_MILLIS = 300_000;
    private static final long REPORT_MILLIS = 60_000;
    private static final long BEAT_MILLIS = 10_000;
    private static final long GIB = 1L << 30;
    private static final int REPLICAS = 3;

    /** A message in flight. */
    private record Message(long at, Runnable arrival) {}

    private final SplittableRandom random;
    private final SimWorld world;
    private final Settings settings;
    private final Map<Long, StoreInfo> stores = new TreeMap<>();
    private final Set<Long> full = new HashSet<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private final Map<Long, Long> reportedAt = new HashMap<>();
    private final Map<Long, Epoch> known = new HashMap<>();

    /** Chooses the requests of administrators and clients; null in a run without them. */
    private final SplittableRandom requests;

    private Scheduling pd;
    private long ids = 1_000;
    private long now = 1_000_000;
    private long lastCommand;
    private String violation;

    private Simulation(long seed) {
        random = new SplittableRandom(seed);
        requests = seed % 2 == 0 ? null : new SplittableRandom(~seed);
        world = new SimWorld(random, () -> ++ids);
        int zones = random.nextBoolean() ? 3 : 1;
        int count = 4 + random.nextInt(4);
        for (long id = 1; id <= count; id++) {
            Map<String, String> labels = zones == 1 ? Map.of() : Map.of("zone", "z" + id % zones);
            stores.put(id, StoreInfo.of(id, "store" + id, labels));
        }
        settings =
                Settings.DEFAULTS
                        // Run the region patrol only once a second, which is enough for the
                        // simulation and takes a tenth of the CPU time.
                        .with(Setting.PATROL_REGION_INTERVAL, 1_000L)
                        .with(Setting.MAX_STORE_DOWN_TIME, 120_000L)
                        .with(Setting.SPLIT_MERGE_INTERVAL, 600_000L)
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 60.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 60.0)
                        .with(Setting.ENABLE_JOINT_CONSENSUS, random.nextInt(4) > 0)
                        .with(Setting.LOCATION_LABELS, zones == 1 ? List.of() : List.of("zone"));
        world.fill(5 + random.nextInt(25), List.copyOf(stores.keySet()));
        elect(List.of());
    }

    /** Returns a description of the first violation, or null if there was none. */
    static String violation(long seed) {
        Simulation run = new Simulation(seed);
        try {
            run.run();
        } catch (RuntimeException e) {
            return "seed " + seed + ": " + e + " at " + e.getStackTrace()[0];
        }
        return run.violation == null ? null : "seed " + seed + ": " + run.violation;
    }

    private void run() {
        long trouble = now + TROUBLE_MILLIS;
        while (violation == null && now < trouble) {
            makeTrouble();
            if (requests != null) {
                makeRequests();
            }
            step(true);
        }
        world.dead.clear();
        full.clear();
        lastCommand = now;
        liftRestrictions();
        long end = now + PATIENCE_MILLIS;
        while (violation == null && (now - lastCommand < QUIET_MILLIS || unsettled() != null)) {
            if (now > end) {
                String region = unsettled();
                violation = region == null ? "PD never stops sending commands" : region + why();
            }
            step(false);
        }
    }

    /** Starts a new PD leader with the given region cache. */
    private void elect(List<Region> regions) {
        Cluster cluster = new Cluster(() -> ++ids, random.split());
        cluster.settings(settings);
        cluster.now(now);
        for (StoreInfo info : stores.values()) {
            cluster.stores().put(new Store(info));
        }
        regions.forEach(
                region -> cluster.regions().put(region.toBuilder().reported(false).build()));
        pd = new Scheduling(cluster);
        commands.clear();
        known.clear();
        reportedAt.clear();
    }

    private void makeTrouble() {
        if (random.nextInt(600) == 0 && world.dead.isEmpty()) {
            world.dead.put(1 + (long) random.nextInt(stores.size()), now);
        }
        if (random.nextInt(600) == 0) {
            world.dead.clear();
        }
        if (random.nextInt(1_200) == 0) {
            full.clear();
            full.add(1 + (long) random.nextInt(stores.size()));
        }
        if (random.nextInt(1_600) == 0) {
            elect(pd.cluster().regions().scan(KeySpan.ALL, 0));
        }
        if (random.nextInt(2_400) == 0 && stores.size() > REPLICAS + 2) {
            takeOut(1 + (long) random.nextInt(stores.size()));
        }
        if (random.nextInt(80) == 0) {
            SimulatedRegion region = anyRegion();
            if (world.alive(region.leader())) {
                world.leadAny(region);
            }
        }
        if (random.nextInt(200) == 0) {
            long id = List.copyOf(world.regions.keySet()).get(random.nextInt(world.regions.size()));
            List<Long> parts = world.split(id);
            if (!parts.isEmpty()) {
                pd.patrol().check().split(parts);
                parts.forEach(reportedAt::remove);
            }
        }
    }

    private void makeRequests() {
        Cluster cluster = pd.cluster();
        if (requests.nextInt(120) == 0) {
            liftRestrictions();
            Store store = cluster.stores().get(1 + requests.nextLong(stores.size()));
            if (requests.nextBoolean()) {
                store.pauseLeaderIn();
            } else {
                pd.maintenance()
                        .set(store.id(), new Maintenance(now, now + TROUBLE_MILLIS, "admin", 0));
            }
        }
        if (requests.nextInt(30) == 0 && cluster.regions().size() > 0) {
            List<Region> regions = cluster.regions().scan(KeySpan.ALL, 0);
            long id = regions.get(requests.nextInt(regions.size())).id();
            new ScatterRequest(cluster, pd.scatter(), List.of(id), "restore", 0, true).work();
        }
        collectCommands();
    }

    private void liftRestrictions() {
        for (Store store : pd.cluster().stores().all()) {
            store.resumeLeaderIn();
            pd.maintenance().set(store.id(), null);
        }
    }

    /** Checks PD's new commands, before the state of a store can change again. */
    private void collectCommands() {
        for (Command command : pd.takeCommands()) {
            String wrong = TargetInvariant.violation(pd.cluster(), command);
            violation = violation == null ? wrong : violation;
            commands.add(command);
        }
    }

    private SimulatedRegion anyRegion() {
        List<SimulatedRegion> all = List.copyOf(world.regions.values());
        return all.get(random.nextInt(all.size()));
    }

    /** Takes a store offline permanently. At most one store is taken offline per run. */
    private void takeOut(long id) {
        if (stores.values().stream().noneMatch(info -> info.state() == NodeState.REMOVING)) {
            stores.put(id, stores.get(id).withState(NodeState.REMOVING));
            pd.cluster().stores().get(id).info(stores.get(id));
        }
    }

    private void step(boolean trouble) {
        now += STEP_MILLIS;
        world.now(now);
        world.elect().forEach(reportedAt::remove);
        for (long store : stores.keySet()) {
            if (world.alive(store)
                    && (now / STEP_MILLIS + store) % (BEAT_MILLIS / STEP_MILLIS) == 0) {
                beat(store);
            }
        }
        for (long id : List.copyOf(world.regions.keySet())) {
            if (now - reportedAt.getOrDefault(id, 0L) >= REPORT_MILLIS) {
                reportedAt.put(id, now);
                Region report = world.report(id);
                if (report != null) {
                    send(trouble, () -> take(report));
                }
            }
        }
        // Simulate a slow machine every few ticks.
        pd.tick(now, () -> now / STEP_MILLIS % SLOW_STEPS == 0);
        collectCommands();
        for (Command command : commands) {
            lastCommand = now;
            send(trouble, () -> obey(command));
        }
        commands.clear();
        deliver();
    }

    private void beat(long store) {
        long used = pd.cluster().regions().onStore(store).sizeMib() << 20;
        long free = full.contains(store) ? GIB : 1_000 * GIB - used;
        pd.storeHeartbeat(store, StoreStats.ofSpace(1_000 * GIB, free, 1_000 * GIB - free));
    }

    private void send(boolean trouble, Runnable arrival) {
        int copies = trouble && random.nextInt(20) == 0 ? random.nextInt(3) : 1;
        for (int i = 0; i < copies; i++) {
            boolean late = trouble && random.nextInt(10) == 0;
            messages.add(new Message(now + random.nextInt(late ? 30_000 : 300), arrival));
        }
    }

    private void deliver() {
        for (Message message : List.copyOf(messages)) {
            if (message.at() <= now) {
                messages.remove(message);
                message.arrival().run();
            }
        }
    }

    private void take(Region report) {
        RegionChange change = pd.regionHeartbeat(report);
        collectCommands();
        if (change.refused()) {
            return;
        }
        Epoch before = known.put(report.id(), report.epoch());
        if (before != null && report.epoch().behind(before)) {
            violation = "region " + report.id() + " went back from " + before + " to " + report;
        }
    }

    private void obey(Command command) {
        SimulatedRegion region = world.regions.get(command.region().id());
        boolean before = region != null && region.quorum(now);
        List<Long> changed = world.execute(command);
        changed.forEach(reportedAt::remove);
        if (before && world.regions.containsValue(region) && !region.quorum(now)) {
            violation =
                    "region " + command.region().id() + " lost its quorum by " + command.action();
        }
    }

    /** Describes a region that has not converged, or returns null if all regions have. */
    private String unsettled() {
        for (long id : world.regions.keySet()) {
            Region region = world.report(id);
            Set<String> places = new HashSet<>();
            int good = 0;
            for (Peer peer : region.peers()) {
                StoreInfo store = stores.get(peer.storeId());
                places.add(store.label("zone"));
                good += store.state() != NodeState.REMOVING && !peer.isLearner() ? 1 : 0;
            }
            boolean apart =
                    settings.strings(Setting.LOCATION_LABELS).isEmpty() || places.size() == zones();
            if (good != REPLICAS
                    || region.peers().size() != REPLICAS
                    || region.inJointState()
                    || !region.healthy()
                    || !apart) {
                return "region " + id + " never converges: " + region.peers() + " in " + places;
            }
        }
        return null;
    }

    /** Returns PD's own diagnosis of the regions that it does not schedule. */
    private String why() {
        StringBuilder text = new StringBuilder();
        for (Region region : pd.cluster().regions().scan(KeySpan.ALL, 0)) {
            pd.patrol()
                    .check()
                    .check(
                            region,
                            (by, reason, id, store) ->
                                    text.append(" [")
                                            .append(id)
                                            .append(' ')
                                            .append(by)
                                            .append(' ')
                                            .append(reason.text())
                                            .append(' ')
                                            .append(store)
                                            .append(']'));
        }
        return text.toString();
    }

    private int zones() {
        Set<String> zones = new HashSet<>();
        stores.values().stream()
                .filter(info -> info.state() != NodeState.REMOVING)
                .forEach(info -> zones.add(info.label("zone")));
        return Math.min(REPLICAS, zones.size());
    }
}
