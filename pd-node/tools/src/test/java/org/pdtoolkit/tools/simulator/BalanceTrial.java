package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;

/**
 * Lays out a {@link SimCluster}, runs it against a {@link TrialServer}, and counts the data that PD
 * moves. Data is counted in regions of average size. Regions neither split nor merge.
 */
final class BalanceTrial implements SimCluster.Pd {
    static final Map<String, String> TIFLASH = Map.of("engine", "tiflash");

    private static final long SWEEP_MILLIS = 500;
    private static final double DEFAULT_STORE_LIMIT = 15;

    /** Longer than the 30 s up to which an idle scheduler backs off. */
    private static final long QUIET_MILLIS_MIN = 40_000;

    /**
     * The variable parts of a case's cluster.
     *
     * @param stores the number of TiKV stores, or 0 for the case's default
     * @param unequal whether region sizes range from a quarter to 2.5 times the average
     * @param tiflash whether there are also TiFlash stores, with one learner of each region
     */
    record Shape(int stores, boolean unequal, boolean tiflash) {}

    /** A store in the queue from which {@link #fill} takes the emptiest. */
    private record Slot(SimStore store, double heldMib, double order) {}

    final TrialServer pd;
    final Shape shape;
    final SplittableRandom random;
    final SimCluster cluster;

    /** The steady load of regions in MiB per second. */
    final Map<SimRegion, Double> reads = new LinkedHashMap<>();

    final Map<SimRegion, Double> writes = new LinkedHashMap<>();

    /** Called before each region heartbeat, when PD does not know its content yet. */
    Consumer<SimRegion> beforeHeartbeat = region -> {};

    /** Called for each region heartbeat. */
    Consumer<SimRegion> onHeartbeat = region -> {};

    /** Called for each region that has gained a peer. */
    Consumer<SimRegion> onMove = region -> {};

    /** How many times faster than TiKV the stores send heartbeats and may move peers. */
    private final int speed;

    /** The stores by their labels. Data can move only within such a group. */
    private final Map<Map<String, String>, List<SimStore>> groups = new LinkedHashMap<>();

    private final List<SimStore> deleted = new ArrayList<>();
    private final Set<Long> reported = new HashSet<>();
    private double averageMib = 96;
    private double movedMib;
    private long countedMoves;
    private long sweptAt;
    private long storesReportedAt;
    private long began;

    BalanceTrial(TrialServer pd, Shape shape, long seed, int speed) {
        this.pd = pd;
        this.shape = shape;
        this.speed = speed;
        random = new SplittableRandom(seed);
        int heartbeat = SimCluster.REGION_HEARTBEAT_SECONDS / speed;
        cluster =
                new SimCluster(
                        new SimCluster.Load(
                                Double.MAX_VALUE, 0, heartbeat, SimCluster.DOWN_AFTER_SECONDS),
                        this);
    }

    /** Converts seconds of TiKV's time to milliseconds of the server's clock. */
    long scaled(long seconds) {
        return seconds * 1_000 / speed;
    }

    SimStore addStore(long capacityGib, Map<String, String> labels) {
        int number = cluster.stores().size() + 1;
        SimStore store = new SimStore(pd.allocateIds(1), number, capacityGib << 10);
        Store meta = SimStore.meta(store.id, number, labels);
        if (number == 1) {
            pd.bootstrap(cluster, meta);
            pd.set(Setting.HALT_SCHEDULING, true);
            pd.set(Setting.MAX_MERGE_REGION_SIZE, 0L);
        }
        pd.putStore(meta, DEFAULT_STORE_LIMIT * speed);
        cluster.add(store);
        groups.computeIfAbsent(labels, key -> new ArrayList<>()).add(store);
        return store;
    }

    void delete(SimStore store) {
        deleted.add(store);
        pd.deleteStore(store.id);
    }

    /** Returns the stores with exactly these labels. */
    List<SimStore> stores(Map<String, String> labels) {
        return List.copyOf(groups.getOrDefault(labels, List.of()));
    }

    /**
     * Creates the regions, and places them at random so that each store gets its share of data and
     * of leaders.
     *
     * @param voters the number of voters in each group of TiKV stores
     */
    void fill(int count, int voters, double mib, ToDoubleFunction<SimStore> share) {
        averageMib = mib;
        cluster.snapshotMibPerMilli *= speed * mib / 96;
        double[] sizes = sizes(count);
        List<ByteString> keys = boundaries(count);
        Map<Map<String, String>, PriorityQueue<Slot>> queues = new LinkedHashMap<>();
        groups.forEach((labels, stores) -> {
            PriorityQueue<Slot> queue =
                    new PriorityQueue<>(Comparator.comparingDouble(Slot::order));
            stores.forEach(store -> queue.add(new Slot(store, 0, random.nextDouble())));
            queues.put(labels, queue);
        });
        Map<Long, Integer> led = new HashMap<>();
        long id = pd.allocateIds(count * (1 + groups.size() * voters));
        for (int i = 0; i < count; i++) {
            Region.Builder meta = Region.newBuilder().setId(id++);
            meta.setStartKey(keys.get(i)).setEndKey(keys.get(i + 1));
            meta.getRegionEpochBuilder().setVersion(2).setConfVer(5);
            // The jitter varies which stores share regions. It fades out, so that they end up even.
            double jitterMib = mib * Math.min(4, (double) (count - i) / cluster.stores().size());
            for (Map.Entry<Map<String, String>, PriorityQueue<Slot>> group : queues.entrySet()) {
                boolean learner = group.getKey().equals(TIFLASH);
                List<Slot> taken = new ArrayList<>();
                while (taken.size() < (learner ? 1 : voters)) {
                    taken.add(group.getValue().remove());
                }
                for (Slot slot : taken) {
                    meta.addPeersBuilder()
                            .setId(id++)
                            .setStoreId(slot.store().id)
                            .setRole(learner ? PeerRole.Learner : PeerRole.Voter);
                    double held = slot.heldMib() + sizes[i];
                    double order =
                            (held + jitterMib * random.nextDouble())
                                    / share.applyAsDouble(slot.store());
                    group.getValue().add(new Slot(slot.store(), held, order));
                }
            }
            Peer leader =
                    meta.getPeersList().stream()
                            .filter(SimRegion::votes)
                            .min(Comparator.comparing(p -> led.getOrDefault(p.getStoreId(), 0)))
                            .orElseThrow();
            led.merge(leader.getStoreId(), 1, Integer::sum);
            cluster.add(new SimRegion(meta.build(), leader.getId(), sizes[i]));
        }
    }

    /** Returns the region sizes, largest first. */
    private double[] sizes(int count) {
        double[] sizes = new double[count];
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sizes[i] = shape.unequal() ? Math.pow(0.1, (double) i / count) : 1;
            sum += sizes[i];
        }
        for (int i = 0; i < count; i++) {
            sizes[i] *= averageMib * count / sum;
        }
        return sizes;
    }

    /** Returns region boundaries that include those of the default keyspace, which PD requires. */
    static List<ByteString> boundaries(int count) {
        List<ByteString> keys = new ArrayList<>();
        for (int i = 0; i < count - 4; i++) {
            keys.add(KeyFormat.DECIMAL.boundary(i, count));
        }
        for (String key : List.of("r\0\0\0", "r\0\0\1", "x\0\0\0", "x\0\0\1")) {
            keys.add(ByteString.copyFrom(EncodedKey.encode(Bytes.utf8(key)).toArray()));
        }
        keys.add(ByteString.EMPTY);
        return keys;
    }

    /** Reports the initial state, and then lets PD schedule. */
    void begin() {
        if (shape.tiflash()) {
            pd.addTiflashRule();
        }
        sweptAt = pd.now();
        cluster.reportAll();
        run(scaled(20));
        // Scheduling starts at 90% of the regions, and would take the rest for an imbalance.
        await(() -> reported.size() == cluster.regions().size(), 300_000, "no full report");
        await(pd::isScheduling, 300_000, "scheduling did not start");
        pd.set(Setting.HALT_SCHEDULING, false);
        began = pd.now();
        cluster.stats.changedAt = began;
    }

    void run(long millis) {
        long end = pd.now() + millis;
        while (pd.now() < end) {
            step();
        }
    }

    /** Runs until the condition holds, and throws after the timeout. */
    void await(BooleanSupplier condition, long timeoutMillis, String failure) {
        long end = pd.now() + timeoutMillis;
        while (!condition.getAsBoolean()) {
            if (pd.now() > end) {
                throw new StoresException(failure + " within " + timeoutMillis / 1_000 + " s");
            }
            step();
        }
    }

    /** Runs until PD has changed nothing for three minutes of TiKV's time. */
    void settle() {
        long start = pd.now();
        long quiet = Math.max(QUIET_MILLIS_MIN, scaled(180));
        await(
                () -> pd.now() - Math.max(start, cluster.stats.changedAt) > quiet,
                scaled(4 * 3_600),
                "the cluster did not settle");
    }

    private void step() {
        pd.step();
        long now = pd.now();
        boolean storesDue = now - storesReportedAt >= scaled(10);
        if (storesDue || now - sweptAt >= SWEEP_MILLIS / speed) {
            double seconds = (now - sweptAt) / 1_000.0;
            sweptAt = now;
            reads.forEach((region, rate) -> cluster.serve(region, 0, rate * seconds));
            writes.forEach((region, rate) -> cluster.serve(region, rate * seconds, 0));
            cluster.tick(now);
        }
        if (storesDue) {
            // Late heartbeats must not stretch the interval, which is reported in whole seconds.
            storesReportedAt = now - now % scaled(10);
            pd.reportStores();
        }
    }

    /** Returns the time at which the stores' next heartbeats are due. */
    long nextStoreHeartbeat() {
        return storesReportedAt + scaled(10);
    }

    /** Returns the data that has been copied to new peers. */
    double moved() {
        return movedMib / averageMib;
    }

    /** Returns the time from {@link #begin} to the last change, in seconds of TiKV's time. */
    double seconds() {
        return (cluster.stats.changedAt - began) * speed / 1_000.0;
    }

    /** Returns the data on each store, by store id. */
    Map<Long, Double> held() {
        Map<Long, Double> held = new HashMap<>();
        cluster.stores().forEach(store -> held.put(store.id, 0.0));
        for (SimRegion region : cluster.regions()) {
            for (Peer peer : region.peers()) {
                held.merge(peer.getStoreId(), region.sizeMib / averageMib, Double::sum);
            }
        }
        return held;
    }

    /** Returns the share of the store's capacity that so much data takes. */
    double usedRatio(SimStore store, double data) {
        return data * averageMib / store.capacityMib;
    }

    /** Returns the least data to copy until the remaining stores of each group hold the same. */
    double imbalance() {
        return groups.values().stream().mapToDouble(this::imbalance).sum();
    }

    private double imbalance(Collection<SimStore> group) {
        Map<Long, Double> held = held();
        List<SimStore> remaining =
                group.stream().filter(store -> store.alive() && !deleted.contains(store)).toList();
        double even = group.stream().mapToDouble(s -> held.get(s.id)).sum() / remaining.size();
        return remaining.stream().mapToDouble(s -> Math.max(0, even - held.get(s.id))).sum();
    }

    @Override
    public boolean report(SimRegion region) {
        reported.add(region.id);
        // A region sends a heartbeat as soon as it has gained a peer.
        if (cluster.stats.peersAdded > countedMoves) {
            movedMib += (cluster.stats.peersAdded - countedMoves) * region.sizeMib;
            countedMoves = cluster.stats.peersAdded;
            onMove.accept(region);
        }
        beforeHeartbeat.accept(region);
        boolean sent = pd.report(region);
        if (sent) {
            onHeartbeat.accept(region);
        }
        return sent;
    }

    @Override
    public void askSplit(SimRegion region, List<ByteString> keys) {
        pd.askSplit(region, keys);
    }

    @Override
    public void reportSplit(List<Region> regions) {
        pd.reportSplit(regions);
    }
}
