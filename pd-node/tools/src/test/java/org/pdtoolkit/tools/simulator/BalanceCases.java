package org.pdtoolkit.tools.simulator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.tools.simulator.BalanceTrial.Shape;
import org.pdtoolkit.wire.metapb.Peer;

/** The cases of {@code scripts/bench/run balance}, each with its computed minimum. */
final class BalanceCases {
    static final String MOVED = "data moved";
    static final String LEFT = "data left to move";
    static final String FULLEST = "fullest disk, %";
    static final String SKEW = "max/mean load";
    static final String CHANGES = "moves and transfers";
    static final String LATE_CHANGES = "of these, in the last third";

    private static final Map<String, String> TIKV = Map.of();
    private static final long CAPACITY_GIB = 1_000;
    private static final double LOW_SPACE_RATIO = 0.8;
    private static final double HOT_TOLERANCE_RATIO = 1.05;
    private static final int LIVE_SPEED = 10;

    /** The cases that depend on the interval of heartbeats, and therefore run at TiKV's speed. */
    private static final Set<String> UNSCALED = Set.of("hot-read", "hot-write", "leader-change");

    private static final Map<String, Consumer<BalanceCases>> CASES = cases();

    /**
     * One result of a case.
     *
     * @param minimum the best possible value, or NaN if none is computed
     */
    record Measure(double value, double minimum) {}

    private final BalanceTrial trial;
    private final SimCluster cluster;
    private final TrialServer pd;
    private final Map<String, Measure> measures = new LinkedHashMap<>();

    private BalanceCases(BalanceTrial trial) {
        this.trial = trial;
        cluster = trial.cluster;
        pd = trial.pd;
    }

    private static Map<String, Consumer<BalanceCases>> cases() {
        Map<String, Consumer<BalanceCases>> cases = new LinkedHashMap<>();
        cases.put("scale-out", run -> run.scaleOut(0.015));
        cases.put("scale-out-full", run -> run.scaleOut(0.78));
        cases.put("scale-in", BalanceCases::scaleIn);
        cases.put("replace", BalanceCases::replace);
        cases.put("disks", BalanceCases::disks);
        cases.put("uneven-zones", BalanceCases::unevenZones);
        cases.put("restart", BalanceCases::restart);
        cases.put("two-lost", BalanceCases::twoLost);
        cases.put("hot-read", run -> run.hot(true));
        cases.put("hot-write", run -> run.hot(false));
        cases.put("noise-60", run -> run.noise(0.60));
        cases.put("noise-79", run -> run.noise(0.79));
        cases.put("noise-83", run -> run.noise(0.83));
        cases.put("leader-change", BalanceCases::leaderChange);
        return Collections.unmodifiableMap(cases);
    }

    /** Runs a case against a server without data, and returns its measures by name. */
    static Map<String, Measure> run(String name, TrialServer pd, Shape shape, long seed) {
        if (!CASES.containsKey(name)) {
            throw new StoresException("unknown case '" + name + "': expected " + CASES.keySet());
        }
        int speed = pd.isLive() && !UNSCALED.contains(name) ? LIVE_SPEED : 1;
        BalanceCases run = new BalanceCases(new BalanceTrial(pd, shape, seed, speed));
        CASES.get(name).accept(run);
        return run.measures;
    }

    private void measure(String name, double value, double minimum) {
        measures.put(name, new Measure(value, minimum));
    }

    private int storeCount(int usual) {
        return trial.shape.stores() == 0 ? usual : trial.shape.stores();
    }

    private void addStores(int count, long capacityGib, Map<String, String> labels) {
        for (int i = 0; i < count; i++) {
            trial.addStore(capacityGib, labels);
        }
    }

    /** Adds the shape's TiFlash stores, which are as full as TiKV stores with three replicas. */
    private void addTiflash(int tikvStores) {
        int count = Math.max(2, tikvStores / 3);
        if (trial.shape.tiflash()) {
            addStores(count, CAPACITY_GIB * tikvStores / 3 / count, BalanceTrial.TIFLASH);
        }
    }

    /** Lays out equal TiKV stores whose disks are used to the given ratio, and returns them. */
    private List<SimStore> layOut(int usualStores, int peersPerStore, int replicas, double used) {
        int stores = storeCount(usualStores);
        addStores(stores, CAPACITY_GIB, TIKV);
        addTiflash(stores);
        pd.set(Setting.MAX_REPLICAS, (long) replicas);
        double mib = used * CAPACITY_GIB * 1_024 / peersPerStore;
        trial.fill(stores * peersPerStore / replicas, replicas, mib, store -> 1);
        return trial.stores(TIKV);
    }

    /** Lays out equal TiKV stores with regions of 96 MiB on average, and returns them. */
    private List<SimStore> layOut(int usualStores, int peersPerStore, int replicas) {
        double used = 96.0 * peersPerStore / 1_024 / CAPACITY_GIB;
        return layOut(usualStores, peersPerStore, replicas, used);
    }

    /** Lets PD balance the cluster. It may stop short of the minimum, within its tolerance. */
    private void balance() {
        double minimum = trial.imbalance();
        trial.settle();
        measure(MOVED, trial.moved(), minimum);
        measure(LEFT, trial.imbalance(), 0);
        measure("seconds", trial.seconds(), Double.NaN);
    }

    private void scaleOut(double used) {
        int stores = layOut(6, 150, 3, used).size();
        trial.begin();
        addStores(Math.max(3, stores / 20), CAPACITY_GIB, TIKV);
        if (trial.shape.tiflash()) {
            addLike(BalanceTrial.TIFLASH);
        }
        balance();
    }

    /** Adds a store like the first one with these labels, and returns that first store. */
    private SimStore addLike(Map<String, String> labels) {
        SimStore first = trial.stores(labels).get(0);
        trial.addStore(first.capacityMib >> 10, labels);
        return first;
    }

    private void scaleIn() {
        List<SimStore> stores = layOut(7, 150, 3);
        trial.begin();
        long firstId = pd.allocateIds(1);
        trial.delete(stores.get(0));
        balance();
        measure("ids allocated", (double) (pd.allocateIds(1) - firstId - 1), (double) moves());
    }

    private void replace() {
        layOut(6, 120, 3);
        trial.begin();
        List<SimStore> old = new ArrayList<>(List.of(addLike(TIKV)));
        if (trial.shape.tiflash()) {
            old.add(addLike(BalanceTrial.TIFLASH));
        }
        pd.reportStores();
        old.forEach(trial::delete);
        balance();
    }

    /** Half of the disks are small and 90% full; the others are twice as large and 66% full. */
    private void disks() {
        int half = storeCount(6) / 2;
        addStores(half, CAPACITY_GIB / 2, TIKV);
        addStores(half, CAPACITY_GIB, TIKV);
        addTiflash(2 * half);
        double mib = (0.45 + 0.66) * CAPACITY_GIB * 1_024 / 300;
        trial.fill(100 * half, 3, mib, store -> store.number <= half ? 0.45 : 0.66);
        Map<Long, Double> before = trial.held();
        double minimum = 0;
        for (SimStore store : trial.stores(TIKV)) {
            double fitting = LOW_SPACE_RATIO / trial.usedRatio(store, 1);
            minimum += Math.max(0, before.get(store.id) - fitting);
        }
        trial.begin();
        trial.settle();
        Map<Long, Double> held = trial.held();
        double fullest =
                trial.stores(TIKV).stream()
                        .mapToDouble(store -> trial.usedRatio(store, held.get(store.id)))
                        .max()
                        .orElseThrow();
        measure(MOVED, trial.moved(), minimum);
        measure(FULLEST, 100 * fullest, Double.NaN);
    }

    /** Three zones have stores in the ratio 1:2:4, and the two larger zones gain a store each. */
    private void unevenZones() {
        int unit = Math.max(1, storeCount(7) / 7);
        for (int zone = 0; zone < 3; zone++) {
            addStores(unit << zone, CAPACITY_GIB, Map.of("zone", "z" + zone));
        }
        addTiflash(7 * unit);
        pd.set(Setting.LOCATION_LABELS, List.of("zone"));
        trial.fill(300 * unit, 1, 96, store -> 1);
        trial.begin();
        Map<Long, Integer> zones = new HashMap<>();
        for (int zone = 0; zone < 3; zone++) {
            Map<String, String> labels = Map.of("zone", "z" + zone);
            addStores(Math.min(zone, 1), CAPACITY_GIB, labels);
            for (SimStore store : trial.stores(labels)) {
                zones.put(store.id, zone);
            }
        }
        balance();
        int crowded = 0;
        for (SimRegion region : cluster.regions()) {
            crowded += voters(region).stream().map(zones::get).distinct().count() < 3 ? 1 : 0;
        }
        measure("regions not isolated", crowded, 0);
    }

    private static List<Long> voters(SimRegion region) {
        return region.peers().stream().filter(SimRegion::votes).map(Peer::getStoreId).toList();
    }

    /** A store is away for eight minutes. Its leaders have to return, and no data has to move. */
    private void restart() {
        SimStore store = layOut(6, 300, 3).get(0);
        trial.begin();
        int led = cluster.stop(store, pd.now());
        trial.run(trial.scaled(480));
        cluster.restart(store, pd.now());
        trial.settle();
        long back =
                cluster.regions().stream().filter(r -> r.leader().getStoreId() == store.id).count();
        measure(MOVED, trial.moved(), 0);
        measure("leader transfers", (double) cluster.stats.leadersMoved, led);
        measure("leaders not returned", (double) (led - back), 0);
    }

    /** With five replicas, a region on both lost stores is one failure from an outage. */
    private void twoLost() {
        List<SimStore> stores = layOut(10, 100, 5);
        pd.set(Setting.MAX_STORE_DOWN_TIME, 21_000L);
        trial.begin();
        List<Long> shared = voters(cluster.regions().iterator().next());
        List<SimStore> lost = stores.stream().filter(s -> shared.contains(s.id)).limit(2).toList();
        // Both stores are Down, and every region has reported that, when the repair begins.
        pd.set(Setting.HALT_SCHEDULING, true);
        lost.forEach(store -> cluster.stop(store, pd.now()));
        trial.run(25_000 + trial.scaled(60));
        List<SimRegion> critical = new ArrayList<>(cluster.regions());
        critical.removeIf(region -> lost.stream().anyMatch(s -> region.peerOnStore(s.id) == null));
        int minimum = critical.size();
        trial.onMove =
                region -> {
                    if (critical.remove(region) && critical.isEmpty()) {
                        measure("moves until no region is critical", (double) moves(), minimum);
                    }
                };
        pd.set(Setting.HALT_SCHEDULING, false);
        balance();
        if (!critical.isEmpty()) {
            throw new StoresException(critical.size() + " critical regions were not repaired");
        }
    }

    private long moves() {
        return cluster.stats.peersAdded;
    }

    /**
     * A third of the regions have Zipf-distributed load, reported with errors of up to 10%. The
     * hottest quarter of them starts on a sixth of the stores.
     */
    private void hot(boolean read) {
        List<SimStore> stores = layOut(6, 90, 3);
        Map<SimRegion, Double> rates = read ? trial.reads : trial.writes;
        int sixth = Math.max(1, stores.size() / 6);
        List<SimRegion> regions = new ArrayList<>(cluster.regions());
        Collections.shuffle(regions, new Random(trial.random.nextLong()));
        int count = regions.size() / 3;
        for (boolean crowded : new boolean[] {true, false}) {
            for (SimRegion region : regions) {
                long first = Collections.min(loaded(region, read));
                if (crowded
                        ? rates.size() < count / 4 && cluster.store(first).number <= sixth
                        : rates.size() < count) {
                    int rank = 1 + rates.size() / sixth;
                    rates.putIfAbsent(region, 20 / Math.pow(rank, 0.8));
                }
            }
        }
        double mean = meanLoad(rates, read, stores.size());
        long minimum = fewestChanges(loads(rates, read), mean);
        double initial = maxLoad(rates, read) / mean;
        cluster.heartbeats.addNoise(new Heartbeats.Noise(0, 0, 0.1), trial.random.split());
        long third = 600_000;
        if (pd.isLive()) {
            pd.set(Setting.HOT_REGION_CACHE_HITS_THRESHOLD, 1L);
        }
        trial.begin();
        if (pd.isLive()) {
            third = 180_000;
            pd.configureHotScheduler(
                    Map.of("history-sample-duration", "1m40s", "history-sample-interval", "10s"));
        }
        trial.run(2 * third);
        long early = moves() + cluster.stats.leadersMoved;
        trial.run(third);
        long changes = moves() + cluster.stats.leadersMoved;
        measure(SKEW + " at the start", initial, Double.NaN);
        double hottest = Collections.max(rates.values());
        measure(SKEW, maxLoad(rates, read) / mean, Math.max(1, hottest / mean));
        measure("peers moved", (double) moves(), read ? Double.NaN : (double) minimum);
        measure(CHANGES, (double) changes, (double) minimum);
        measure(LATE_CHANGES, (double) (changes - early), 0);
    }

    /** Returns the TiKV stores that bear a region's reads or writes. */
    private static List<Long> loaded(SimRegion region, boolean read) {
        return read ? List.of(region.leader().getStoreId()) : voters(region);
    }

    /** Returns the rates of the hot regions on each store. */
    private static List<List<Double>> loads(Map<SimRegion, Double> rates, boolean read) {
        Map<Long, List<Double>> loads = new HashMap<>();
        rates.forEach((region, rate) -> {
            for (long store : loaded(region, read)) {
                loads.computeIfAbsent(store, id -> new ArrayList<>()).add(rate);
            }
        });
        return List.copyOf(loads.values());
    }

    private static double sum(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).sum();
    }

    private static double meanLoad(Map<SimRegion, Double> rates, boolean read, int stores) {
        return loads(rates, read).stream().mapToDouble(BalanceCases::sum).sum() / stores;
    }

    private static double maxLoad(Map<SimRegion, Double> rates, boolean read) {
        return loads(rates, read).stream().mapToDouble(BalanceCases::sum).max().orElseThrow();
    }

    /** Returns a lower bound: each overloaded store sheds its hottest regions. */
    private static long fewestChanges(List<List<Double>> loads, double mean) {
        long changes = 0;
        for (List<Double> store : loads) {
            double load = sum(store);
            store.sort(Comparator.reverseOrder());
            for (int i = 0; load > HOT_TOLERANCE_RATIO * mean; i++) {
                load -= store.get(i);
                changes++;
            }
        }
        return changes;
    }

    /** A balanced cluster reports region sizes with errors of up to 5%, and used space with 2%. */
    private void noise(double used) {
        layOut(6, 300, 3, used);
        cluster.heartbeats.addNoise(new Heartbeats.Noise(0.05, 0.02, 0), trial.random.split());
        trial.begin();
        trial.run(trial.scaled(900));
        measure(MOVED, trial.moved(), 0);
    }

    /**
     * The PD leader changes as a drain begins. The minimum is the time until the new leader has
     * heartbeats from the stores and from a region that needs a new peer.
     */
    private void leaderChange() {
        SimStore store = layOut(7, 150, 3).get(0);
        int peers = cluster.regions().iterator().next().peers().size();
        trial.begin();
        pd.set(Setting.HALT_SCHEDULING, true);
        trial.delete(store);
        pd.changeLeader();
        long changedAt = pd.now();
        pd.set(Setting.HALT_SCHEDULING, false);
        long storesAt = Math.max(changedAt, trial.nextStoreHeartbeat());
        List<Long> reports = new ArrayList<>();
        trial.onHeartbeat =
                region -> {
                    if (region.peerOnStore(store.id) != null && region.peers().size() == peers) {
                        reports.add(pd.now());
                    }
                };
        trial.await(() -> moves() > 0, 600_000, "the drain did not resume");
        measure(
                "seconds until the first move",
                (pd.now() - changedAt) / 1_000.0,
                (Math.max(storesAt, reports.get(0)) - changedAt) / 1_000.0);
    }
}
