package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * A balanced {@link SimWorld} of a given shape under the whole scheduler, for {@link RepairTest}.
 */
final class RepairRig {
    static final long DOWN_MILLIS = 90_000;
    private static final long STEP_MILLIS = 500;
    private static final long CAPACITY = 1_000L << 30;

    /** What distinguishes a cluster from one with equal regions and stores without labels. */
    enum Shape {
        PLAIN,
        /** As many zones as replicas. */
        ZONES,
        /** A rule that keeps all voters on some of the stores. */
        CONSTRAINT,
        /** A learner of every region on one of two TiFlash stores. */
        TIFLASH,
        RULES_OFF,
        UNEQUAL
    }

    /** An added peer, and how many of its region's voters were on dead stores at that time. */
    record Move(long at, long region, long store, long mib, long lost) {}

    final SimWorld world;
    final List<Move> moves = new ArrayList<>();

    /** The stores that drop the commands that would give them a peer. */
    final Set<Long> stuck = new HashSet<>();

    Scheduling pd;
    Cluster cluster;
    long now = 100_000_000;

    /** The number of ids that PD has allocated. */
    long ids;

    private final SplittableRandom random;
    private final Shape shape;
    private final int replicas;
    private long storeIds = 1_000;

    RepairRig(Shape shape, long seed, int stores, int replicas, int regions) {
        this.shape = shape;
        this.replicas = replicas;
        random = new SplittableRandom(seed);
        world = new SimWorld(random, () -> ++storeIds);
        cluster = new Cluster(() -> 1_000_000 + ++ids, random.split());
        cluster.now(now);
        cluster.settings(
                Settings.DEFAULTS
                        .with(Setting.MAX_REPLICAS, (long) replicas)
                        .with(Setting.MAX_STORE_DOWN_TIME, DOWN_MILLIS)
                        .with(Setting.MERGE_SCHEDULE_LIMIT, 0L)
                        .with(Setting.LEADER_SCHEDULE_LIMIT, 0L)
                        .with(Setting.ENABLE_PLACEMENT_RULES, shape != Shape.RULES_OFF)
                        .with(
                                Setting.LOCATION_LABELS,
                                shape == Shape.ZONES ? List.of("zone") : List.of()));
        for (long id = 1; id <= stores; id++) {
            addStore(id, id);
        }
        fill(stores, regions);
        pd = new Scheduling(cluster);
        world.now(now);
        cluster.stores().all().forEach(store -> beat(store.id()));
        world.regions.keySet().forEach(this::report);
        run(4_000);
    }

    /** Adds an empty store in the zone of store {@code like}. */
    void addStore(long id, long like) {
        addStore(id, Map.of("zone", "z" + like % replicas, "disk", "ssd"));
    }

    void addStore(long id, Map<String, String> labels) {
        cluster.stores().put(new Store(StoreInfo.of(id, "store" + id, labels)));
        if (pd != null) {
            beat(id);
        }
    }

    private void fill(int stores, int regions) {
        if (shape == Shape.TIFLASH) {
            addStore(101, Map.of("engine", "tiflash"));
            addStore(102, Map.of("engine", "tiflash"));
            setRule(
                    Rule.of("tiflash", "all", Rule.Role.LEARNER, 1)
                            .withConstraints(LabelConstraint.in("engine", "tiflash")));
        } else if (shape == Shape.CONSTRAINT) {
            addStore(101, Map.of("disk", "hdd"));
            Rule rule = cluster.rules().get("pd", "default");
            setRule(rule.withConstraints(LabelConstraint.in("disk", "ssd")));
        }
        Map<Long, Long> held = new TreeMap<>();
        for (int i = 0; i < regions; i++) {
            long mib = shape == Shape.UNEQUAL ? 21 + random.nextInt(150) : 96;
            Map<Long, Long> rank = new TreeMap<>();
            for (long id = 1; id <= stores; id++) {
                long slack = random.nextLong(1 + Math.min(400, 10L * (regions - i)));
                rank.put(id, held.getOrDefault(id, 0L) + slack);
            }
            Map<Long, Peer> places = new HashMap<>();
            List<Peer> peers = new ArrayList<>();
            for (long id :
                    rank.keySet().stream().sorted(Comparator.comparing(rank::get)).toList()) {
                long place = shape == Shape.ZONES ? id % replicas : id;
                if (peers.size() < replicas && !places.containsKey(place)) {
                    places.put(place, Peer.voter(++storeIds, id));
                    peers.add(places.get(place));
                    held.merge(id, mib, Long::sum);
                }
            }
            if (shape == Shape.TIFLASH) {
                peers.add(new Peer(++storeIds, 101 + i % 2, PeerRole.LEARNER, false));
            }
            Region region =
                    Region.builder(++storeIds)
                            .span(new KeySpan(SimWorld.key(i), SimWorld.key((i + 1) % regions)))
                            .epoch(new Epoch(2, 5))
                            .peers(peers)
                            .leader(peers.get(0))
                            .flow(RegionFlow.ofSize(mib, 900_000))
                            .build();
            world.regions.put(region.id(), new SimulatedRegion(region, world::alive));
        }
    }

    private void setRule(Rule rule) {
        cluster.rules(cluster.rules().with(Map.of(rule.key(), rule), Map.of()));
    }

    void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    /** Sets a store Offline and lifts its remove-peer limit, as {@code store delete} does. */
    void delete(long id) {
        Store store = cluster.stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
        cluster.limits().rate(id, StoreLimits.Change.REMOVE_PEER, 1e8);
    }

    /** Elects a PD leader that has the regions, and store heartbeats that are minutes old. */
    void changeLeader() {
        Cluster old = cluster;
        old.regions().startLeadership();
        cluster = new Cluster(old.regions(), old.ids(), random.split());
        cluster.now(now);
        cluster.settings(old.settings());
        cluster.rules(old.rules());
        for (Store known : old.stores().all()) {
            Store store = new Store(known.info());
            store.inherit(now);
            store.restoreLastHeartbeat(known.lastHeartbeat() - 240_000);
            cluster.stores().put(store);
        }
        pd = new Scheduling(cluster);
    }

    int peers(long store) {
        return cluster.regions().onStore(store).count();
    }

    long mib(long store) {
        return cluster.regions().onStore(store).sizeMib();
    }

    long lost(Region region) {
        return region.peers().stream()
                .filter(peer -> !peer.isLearner() && !world.alive(peer.storeId()))
                .count();
    }

    List<Region> regions(Predicate<Region> which) {
        return cluster.regions().scan(KeySpan.ALL, 0).stream().filter(which).toList();
    }

    void run(long millis) {
        long end = now + millis;
        until(millis, () -> now >= end);
    }

    /** Runs until the condition holds, and returns how many milliseconds that took. */
    long until(long millisMax, BooleanSupplier done) {
        long start = now;
        while (!done.getAsBoolean()) {
            assertTrue(now - start < millisMax, "not done after " + millisMax + " ms");
            step();
        }
        return now - start;
    }

    /** Sends the heartbeats that are due: every 10 s for a store, every 60 s for a region. */
    private void step() {
        now += STEP_MILLIS;
        world.now(now);
        cluster.now(now);
        long step = now / STEP_MILLIS;
        for (Store store : cluster.stores().all()) {
            if ((step + 7 * store.id()) % 20 == 0) {
                beat(store.id());
            }
        }
        Set<Long> due = new TreeSet<>(step % 10 == 0 ? world.elect() : List.of());
        world.regions.keySet().stream().filter(id -> (step + id) % 120 == 0).forEach(due::add);
        pd.operators().running().stream().map(Operator::regionId).forEach(due::add);
        due.forEach(this::report);
        pd.tick(now, () -> false);
        pd.takeCommands().forEach(this::execute);
    }

    void beat(long store) {
        if (world.alive(store)) {
            long used = mib(store) << 20;
            pd.storeHeartbeat(store, StoreStats.ofSpace(CAPACITY, CAPACITY - used - 1, used));
        }
    }

    private void report(long id) {
        Region report = world.report(id);
        if (report != null && world.regions.get(id).quorum(now)) {
            pd.regionHeartbeat(report);
        }
    }

    private void execute(Command command) {
        long id = command.region().id();
        Region old = world.report(id);
        boolean dropped =
                Hazards.after(command.region(), command.action()).peers().stream()
                        .anyMatch(peer -> stuck.contains(peer.storeId()));
        if (old == null || dropped || !world.regions.get(id).quorum(now)) {
            return;
        }
        world.execute(command);
        for (Peer peer : world.report(id).peers()) {
            if (old.peerOn(peer.storeId()) == null) {
                moves.add(new Move(now, id, peer.storeId(), old.flow().sizeMib(), lost(old)));
            }
        }
    }
}
