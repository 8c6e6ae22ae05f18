package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.MergeRegion;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Checks placement rules on a generated {@link Topology} with two tables, in virtual time.
 *
 * <p>For some minutes, any scheduler runs, regions are scattered, split and merged, leaders move,
 * and stores are evicted, drained and stopped. No operator may make a layout worse, and no merge
 * may outlast a split of its source. Then the faults stop, though one store may stay evicted and
 * one dead. Every region must reach a valid layout if {@link LayoutOracle} finds one, and keep it.
 */
final class PlacementSimulation {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long PATIENCE_MILLIS = 60 * MINUTE;
    private static final long GIB = 1L << 30;
    private static final int REGIONS = 12;
    private static final int KEYS = 1 << 20;

    private final SplittableRandom random;
    private final Topology topology;
    private final SimWorld world;
    private final Cluster cluster;
    private final Scheduling pd;

    /** The rules of the lower and the upper half of the keys. */
    private final List<LayoutOracle> tables;

    private final Map<Long, Region> reports = new HashMap<>();
    private final Set<Long> leaving = new TreeSet<>();

    /** The store that stays evicted when the faults stop, or 0. */
    private long evicted;

    private long ids = 1_000;
    private long now = 100_000_000;
    private String violation;

    private PlacementSimulation(long seed) {
        random = new SplittableRandom(seed);
        topology = new Topology(random);
        tables = List.of(topology.rules(), topology.rules());
        world = new SimWorld(random, () -> ++ids);
        cluster = new Cluster(() -> ++ids, random.split());
        cluster.now(now);
        cluster.failures().listener((component, e) -> fail(e + " at " + e.getStackTrace()[0]));
        cluster.settings(
                Settings.DEFAULTS
                        .with(Setting.PATROL_REGION_INTERVAL, SECOND)
                        .with(Setting.MAX_STORE_DOWN_TIME, 2 * MINUTE)
                        .with(Setting.SPLIT_MERGE_INTERVAL, MINUTE)
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 120.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 120.0)
                        .with(Setting.ENABLE_JOINT_CONSENSUS, random.nextInt(5) > 0));
        topology.labels.forEach((id, labels) ->
                cluster.stores().put(new Store(StoreInfo.of(id, "s" + id, labels))));
        RuleChange change = cluster.rules().change().deleteBundles(group -> true);
        for (int table = 0; table < 2; table++) {
            List<LayoutOracle.Need> needs = tables.get(table).needs();
            for (int i = 0; i < needs.size(); i++) {
                change.set(Topology.rule(table + "-" + i, needs.get(i)).withSpan(part(table, 2)));
            }
        }
        cluster.rules(change.build(0));
        for (int i = 0; i < REGIONS; i++) {
            addRegion(part(i, REGIONS), topology.layout(tables.get(2 * i / REGIONS)));
        }
        pd = new Scheduling(cluster);
        pd.operators().watch(this::onEvent);
    }

    /** Returns a description of the first violation, or null if there was none. */
    static String violation(long seed) {
        PlacementSimulation run = new PlacementSimulation(seed);
        run.run();
        return run.violation == null
                ? null
                : "seed %d: %s%nstores %s, leaving %s, dead %s, evicted %d"
                        .formatted(
                                seed,
                                run.violation,
                                run.topology.labels,
                                run.leaving,
                                run.world.dead.keySet(),
                                run.evicted);
    }

    private static KeySpan part(int index, int parts) {
        return new KeySpan(
                SimWorld.key(KEYS * index / parts), SimWorld.key(KEYS * (index + 1) / parts));
    }

    private void addRegion(KeySpan span, Layout layout) {
        Map<Long, Peer> peers = new HashMap<>();
        List<Long> stores = new ArrayList<>(layout.learners().keySet());
        while (!stores.isEmpty()) {
            long store = stores.remove(random.nextInt(stores.size()));
            ids++;
            peers.put(
                    store,
                    layout.learners().get(store)
                            ? Peer.learner(ids, store)
                            : Peer.voter(ids, store));
        }
        long mib = random.nextInt(4) == 0 ? 10 : 96;
        world.add(
                Region.builder(++ids)
                        .span(span)
                        .epoch(new Epoch(1, 9))
                        .peers(List.copyOf(peers.values()))
                        .leader(peers.get(layout.leader()))
                        .flow(RegionFlow.ofSize(mib, mib * 10_000))
                        .build());
    }

    private LayoutOracle oracle(Region region) {
        return tables.get(part(0, 2).contains(region.startKey()) ? 0 : 1);
    }

    private void fail(String what) {
        violation = violation == null ? what : violation;
    }

    private void onEvent(Operator operator, OperatorEvent event) {
        if (event == OperatorEvent.START) {
            LayoutOracle oracle = oracle(cluster.regions().get(operator.regionId()));
            String wrong = PlacementInvariant.violation(cluster, oracle, operator);
            fail(wrong == null ? null : wrong + " under " + oracle.needs());
        }
    }

    private void run() {
        for (long calm = now + (4 + random.nextInt(8)) * MINUTE;
                now < calm && violation == null; ) {
            makeTrouble();
            step();
        }
        stopFaults();
        List<Long> usable = new ArrayList<>(topology.labels.keySet());
        usable.removeIf(id -> leaving.contains(id) || !world.alive(id));
        List<LayoutOracle> possible =
                tables.stream().filter(table -> table.anyValid(usable, evicted) != null).toList();
        long end = now + PATIENCE_MILLIS;
        while (violation == null
                && (now % (10 * SECOND) != 0 || unsettled(possible, usable, false) != null)) {
            fail(now > end ? describe(unsettled(possible, usable, false), "never gets") : null);
            step();
        }
        for (long until = now + 3 * MINUTE; now < until && violation == null; step()) {
            fail(
                    now % (10 * SECOND) == 0
                            ? describe(unsettled(possible, usable, true), "loses")
                            : null);
        }
    }

    private long anyStore() {
        return 1 + random.nextLong(topology.labels.size());
    }

    private void makeTrouble() {
        List<Long> regions = List.copyOf(world.regions.keySet());
        long region = regions.get(random.nextInt(regions.size()));
        switch (random.nextInt(300)) {
            case 0 -> drain(anyStore());
            case 1 -> {
                if (world.dead.isEmpty()) {
                    world.dead.put(anyStore(), now);
                }
            }
            case 2 -> world.dead.clear();
            case 3, 4, 5, 6, 7 ->
                    schedule(
                            SchedulerType.values()[random.nextInt(SchedulerType.values().length)],
                            anyStore());
            case 8, 9 -> schedule(SchedulerType.EVICT_LEADER, anyStore());
            case 10, 11 -> new ScatterRequest(cluster, pd.scatter(), regions, "t", 0, true).work();
            case 14, 15, 16 -> {
                if (world.regions.get(region).quorum(now)) {
                    world.leadAny(world.regions.get(region));
                }
            }
            default -> {}
        }
        for (Operator operator : pd.operators().running()) {
            if (operator.partner() != null
                    && random.nextInt(60) == 0
                    && regions.size() < 2 * REGIONS) {
                world.split(operator.regionId());
            }
        }
    }

    private void drain(long store) {
        if (leaving.size() < 2 && leaving.add(store)) {
            Store known = cluster.stores().get(store);
            known.info(known.info().withState(NodeState.REMOVING));
        }
    }

    /** Runs the default schedulers and one more. */
    private void schedule(SchedulerType type, long store) {
        List<String> arguments =
                switch (type) {
                    case EVICT_LEADER, GRANT_LEADER -> List.of(Long.toString(store));
                    case SCATTER_RANGE -> List.of("0", "1", "t");
                    case BALANCE_RANGE ->
                            List.of(
                                    store % 2 == 0 ? "peer-scatter" : "leader-scatter",
                                    "tikv",
                                    "5m",
                                    "t",
                                    "0",
                                    "1");
                    case GRANT_HOT_REGION -> List.of(Long.toString(store), "1,2,3");
                    default -> List.of();
                };
        List<Schedulers.Entry> entries = new ArrayList<>(Schedulers.defaultEntries());
        pd.schedulers().applyPersisted(entries, Map.of());
        if (!SchedulerType.DEFAULTS.contains(type)) {
            entries.add(new Schedulers.Entry(type.listed(), arguments, false));
        }
        pd.schedulers().applyPersisted(entries, Map.of()).forEach(this::fail);
    }

    private void stopFaults() {
        if (random.nextBoolean()) {
            world.dead.clear();
        }
        if (random.nextBoolean()) {
            drain(anyStore());
        }
        evicted = random.nextInt(3) == 0 ? anyStore() : 0;
        schedule(evicted == 0 ? SchedulerType.BALANCE_REGION : SchedulerType.EVICT_LEADER, evicted);
    }

    /**
     * Returns a region that could have a valid layout and does not, or null.
     *
     * @param moving whether to pass over regions in the middle of an operator
     */
    private Region unsettled(List<LayoutOracle> possible, List<Long> usable, boolean moving) {
        for (SimulatedRegion simulated : world.regions.values()) {
            Region region = simulated.report(now);
            boolean busy = pd.operators().get(region.id()) != null;
            if (simulated.quorum(now)
                    && possible.contains(oracle(region))
                    && !(moving && busy)
                    && !(usable.containsAll(PlacementInvariant.layout(region).learners().keySet())
                            && !region.inJointState()
                            && settled(oracle(region), PlacementInvariant.layout(region)))) {
                return region;
            }
        }
        return null;
    }

    /** No data is moved for an eviction, so the leader need only be on the best other voter. */
    private boolean settled(LayoutOracle oracle, Layout layout) {
        List<Long> others = new ArrayList<>(layout.learners().keySet());
        others.removeIf(store -> store == evicted || layout.learners().get(store));
        if (layout.leader() == evicted && !others.isEmpty()) {
            return false;
        }
        return oracle.valid(layout)
                || (layout.learners().containsKey(evicted)
                        && oracle.valid(layout.ledBy(evicted))
                        && others.stream().noneMatch(store -> oracle.valid(layout.ledBy(store))));
    }

    private String describe(Region region, String verb) {
        if (region == null) {
            return null;
        }
        Set<String> reasons = new TreeSet<>();
        pd.patrol()
                .explain(
                        cluster.regions().get(region.id()),
                        (by, reason, id, store) -> reasons.add(store + " " + reason));
        return "region %d %s a valid layout: %s under %s%nreasons %s%noperator %s%nlast %s"
                .formatted(
                        region.id(),
                        verb,
                        PlacementInvariant.layout(region),
                        oracle(region).needs(),
                        reasons,
                        pd.operators().get(region.id()),
                        pd.operators().record(region.id()));
    }

    private void step() {
        now += SECOND;
        world.now(now);
        cluster.now(now);
        for (long store : topology.labels.keySet()) {
            if ((now / SECOND + store) % 10 == 0 && world.alive(store)) {
                long used = cluster.regions().onStore(store).sizeMib() << 20;
                pd.storeHeartbeat(store, StoreStats.ofSpace(100 * GIB, 100 * GIB - used, used));
            }
        }
        world.elect();
        world.executeQueued();
        world.regions.forEach((id, region) -> {
            if (region.quorum(now) && world.alive(region.leader())) {
                report(world.report(id));
            }
        });
        pd.tick(now, () -> false);
        pd.takeCommands().forEach(world::enqueue);
    }

    /** Sends a heartbeat after a change, and otherwise every minute. Every fourth region is hot. */
    private void report(Region region) {
        Region last = reports.put(region.id(), region);
        if (last != null
                && (now / SECOND + region.id()) % 60 != 0
                && last.epoch().equals(region.epoch())
                && last.leader().equals(region.leader())
                && last.pendingPeers().equals(region.pendingPeers())) {
            return;
        }
        long bytes = region.id() % 4 == 0 ? 60L << 20 : 0;
        RegionFlow flow =
                new RegionFlow(region.sizeMib(), region.keys(), bytes, bytes / 100, 0, 0, 0, 0, 60);
        pd.regionHeartbeat(region.toBuilder().flow(flow).build());
        Operator running = pd.operators().get(region.id());
        if (running != null
                && running.steps().getLast() instanceof MergeRegion merge
                && !merge.passive()
                && !merge.source().span().equals(region.span())) {
            fail("a merge outlasts the split of its source: " + running);
        }
    }
}
