package org.pdtoolkit.schedule.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.forecast.ClusterChange;
import org.pdtoolkit.schedule.forecast.ClusterStatus;
import org.pdtoolkit.schedule.forecast.Forecast;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Forecasts a random change of a random cluster, then applies it and runs the whole scheduler,
 * balancing included, in virtual time. The stores copy more slowly than the forecast assumes; see
 * {@link SimWorld#execute}. Merging is off, so that the number of regions stays comparable.
 */
final class ChangeTrial {
    private static final long STEP_MILLIS = 500;
    private static final long BEAT_MILLIS = 10_000;
    private static final long DOWN_MILLIS = 180_000;

    /** The change has ended when the checkers have had no operator for this long. */
    private static final long QUIET_MILLIS = 60_000;

    /**
     * Without a repair for this long, the scheduler gets only one tick in ten, to save CPU time.
     */
    private static final long IDLE_MILLIS = 10_000;

    private static final long GIB = 1L << 30;

    /** The kinds of change. */
    enum Kind {
        DRAIN,
        DRAIN_TWO,
        MORE_REPLICAS,
        FEWER_REPLICAS,
        LOCATION_LABELS,
        STORE_LABEL,
        CONSTRAINT,
        LEARNER_RULE
    }

    /** What is wrong with the cluster before the change. */
    enum Trouble {
        NONE,
        FULL_STORE,
        TIGHT_DISKS,
        DOWN_STORE,
        TWO_SILENT_STORES,
        LIMIT_ZERO
    }

    /** The forecast, and what the scheduler then did. */
    record Result(String name, Outcome.Plan forecast, boolean finished, long mib, long seconds) {}

    private final SplittableRandom random;
    private final SimWorld world;
    private final Scheduling pd;
    private final Cluster cluster;
    private final Kind kind;
    private final Trouble trouble;
    private final long capacity;
    private final int storeCount;
    private final int regionCount;

    /** The disk space that is taken by other files than regions. */
    private final Map<Long, Long> otherBytes = new HashMap<>();

    private long ids = 1_000;
    private long now = 1_000_000;
    private long lastRepair;
    private long lastCaused;
    private long copiedMib;

    private ChangeTrial(long seed) {
        random = new SplittableRandom(seed);
        kind = Kind.values()[(int) (seed % Kind.values().length)];
        trouble = Trouble.values()[Math.max(0, random.nextInt(-1, 6))];
        // A store with few regions counts as full only below 8 GiB of free space.
        boolean small = trouble == Trouble.FULL_STORE || trouble == Trouble.TIGHT_DISKS;
        capacity = (small ? 36 : 500) * GIB;
        world = new SimWorld(random, () -> ++ids);
        cluster = new Cluster(() -> ++ids, random.split());
        cluster.now(now);
        storeCount = (kind == Kind.DRAIN_TWO ? 5 : 4) + random.nextInt(5);
        regionCount = 64 << random.nextInt(2);
        int zones = 3 + random.nextInt(3);
        for (long id = 1; id <= storeCount; id++) {
            String disk = random.nextBoolean() ? "ssd" : "hdd";
            Map<String, String> labels = Map.of("zone", "z" + id % zones, "disk", disk);
            cluster.stores().put(new Store(StoreInfo.of(id, "store" + id, labels)));
        }
        boolean needsRules = kind == Kind.CONSTRAINT || kind == Kind.LEARNER_RULE;
        cluster.settings(
                Settings.DEFAULTS
                        .with(Setting.PATROL_REGION_INTERVAL, STEP_MILLIS)
                        .with(Setting.MAX_STORE_DOWN_TIME, DOWN_MILLIS)
                        .with(Setting.MERGE_SCHEDULE_LIMIT, 0L)
                        .with(Setting.ENABLE_PLACEMENT_RULES, needsRules || random.nextInt(5) > 0));
        if (kind == Kind.STORE_LABEL || (kind != Kind.LOCATION_LABELS && random.nextInt(4) > 0)) {
            locate(cluster, random.nextBoolean());
        }
        world.fill(regionCount, LongStream.rangeClosed(1, storeCount).boxed().toList());
        pd = new Scheduling(cluster);
    }

    static Result run(long seed) {
        ChangeTrial trial = new ChangeTrial(seed);
        trial.limitPeers(600);
        trial.runUntilQuiet();
        trial.makeTrouble();
        trial.limitPeers(List.of(5, 15, 45).get(trial.random.nextInt(3)));
        Consumer<Cluster> change = trial.chooseChange();
        Cluster after = trial.copy();
        change.accept(after);
        Outcome.Plan forecast =
                new Forecast(new ClusterChange(trial.copy(), after), ClusterStatus.of(trial.pd))
                        .of(trial.cluster.regions().snapshot())
                        .plan();
        change.accept(trial.cluster);
        trial.copiedMib = 0;
        long start = trial.now;
        trial.runUntilQuiet();
        return new Result(
                seed + " " + trial.kind + " " + trial.trouble,
                forecast,
                trial.finished(),
                trial.copiedMib,
                Math.max(0, trial.lastCaused - start) / 1_000);
    }

    private static void locate(Cluster target, boolean isolated) {
        target.settings(
                target.settings()
                        .with(Setting.LOCATION_LABELS, List.of("zone"))
                        .with(Setting.ISOLATION_LEVEL, isolated ? "zone" : ""));
    }

    private void limitPeers(double perMinute) {
        cluster.settings(
                cluster.settings()
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, perMinute)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, perMinute));
    }

    private long anyStore() {
        return 1 + random.nextInt(storeCount);
    }

    private void makeTrouble() {
        switch (trouble) {
            case NONE -> {
                return;
            }
            case FULL_STORE -> otherBytes.put(anyStore(), capacity * 8 / 10);
            case TIGHT_DISKS -> {
                for (long id = 1; id <= storeCount; id++) {
                    long used = cluster.regions().onStore(id).sizeMib() << 20;
                    long room = (long) (used * random.nextDouble(0.8));
                    otherBytes.put(id, capacity * 8 / 10 - used - room);
                }
            }
            case DOWN_STORE -> world.dead.put(anyStore(), now);
            case TWO_SILENT_STORES -> {
                world.dead.put(anyStore(), now);
                world.dead.put(anyStore(), now);
                for (long end = now + 60_000; now < end; ) {
                    step();
                }
                return;
            }
            case LIMIT_ZERO ->
                    cluster.settings(cluster.settings().with(Setting.REPLICA_SCHEDULE_LIMIT, 0L));
        }
        runUntilQuiet();
    }

    private Consumer<Cluster> chooseChange() {
        long store = anyStore();
        boolean either = random.nextBoolean();
        String zone = "z" + random.nextInt(3);
        KeySpan range = new KeySpan(SimWorld.key(0), SimWorld.key(either ? 0 : 1 << 19));
        return switch (kind) {
            case DRAIN -> target -> drain(target, store);
            case DRAIN_TWO ->
                    target -> {
                        drain(target, store);
                        drain(target, 1 + store % storeCount);
                    };
            case MORE_REPLICAS -> target -> setReplicas(target, either ? 4 : 5);
            case FEWER_REPLICAS -> target -> setReplicas(target, either ? 1 : 2);
            case LOCATION_LABELS -> target -> locate(target, either);
            case STORE_LABEL ->
                    target ->
                            target.stores()
                                    .get(store)
                                    .info(StoreInfo.of(store, "s", Map.of("zone", zone)));
            case CONSTRAINT ->
                    target ->
                            setRule(
                                    target,
                                    target.rules()
                                            .get("pd", "default")
                                            .withConstraints(LabelConstraint.in("disk", "ssd")));
            case LEARNER_RULE ->
                    target ->
                            setRule(
                                    target,
                                    Rule.of("g", "copy", Rule.Role.LEARNER, 1)
                                            .withSpan(range)
                                            .withConstraints(LabelConstraint.in("disk", "hdd")));
        };
    }

    /** Sets a store Offline and lifts its remove-peer limit, as {@code store delete} does. */
    private static void drain(Cluster target, long id) {
        Store store = target.stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
        target.limits().rate(id, StoreLimits.Change.REMOVE_PEER, 1e8);
    }

    private static void setReplicas(Cluster target, long count) {
        target.settings(target.settings().with(Setting.MAX_REPLICAS, count));
    }

    private static void setRule(Cluster target, Rule rule) {
        target.rules(target.rules().with(Map.of(rule.key(), rule), Map.of()));
    }

    /** Returns the cluster's metadata, without anything that the stores have reported. */
    private Cluster copy() {
        Cluster copy = new Cluster(() -> 0, new SplittableRandom(0));
        copy.settings(cluster.settings());
        copy.rules(cluster.rules());
        cluster.stores().all().forEach(store -> copy.stores().put(new Store(store.info())));
        return copy;
    }

    private void runUntilQuiet() {
        lastRepair = now;
        long earliest = now + (world.dead.isEmpty() ? 0 : DOWN_MILLIS + QUIET_MILLIS);
        while (now - lastRepair < QUIET_MILLIS || now < earliest) {
            step();
        }
    }

    private void step() {
        now += STEP_MILLIS;
        if (now - lastRepair > IDLE_MILLIS && now % (10 * STEP_MILLIS) != 0) {
            return;
        }
        world.now(now);
        cluster.now(now);
        Set<Long> due = new TreeSet<>(world.elect());
        if (now % BEAT_MILLIS == 0 || cluster.regions().size() == 0) {
            LongStream.rangeClosed(1, storeCount).filter(world::alive).forEach(this::beat);
        }
        if (now % (6 * BEAT_MILLIS) == 0 || cluster.regions().size() == 0) {
            due.addAll(world.regions.keySet());
        }
        // TiKV sends a region heartbeat whenever a peer changes or catches up.
        for (Operator operator : pd.operators().running()) {
            if (world.report(operator.regionId()) != null) {
                due.add(operator.regionId());
                lastRepair = isRepair(operator) ? now : lastRepair;
                lastCaused = isCaused(operator) ? now : lastCaused;
            }
        }
        for (long id : due) {
            Region report = world.report(id);
            if (report != null) {
                pd.regionHeartbeat(report);
            }
        }
        pd.tick(now, () -> false);
        pd.takeCommands().forEach(this::execute);
    }

    private static boolean isBalancing(Operator operator) {
        return operator.description().contains("balance");
    }

    private boolean isRepair(Operator operator) {
        return !isBalancing(operator) && world.regions.get(operator.regionId()).quorum(now);
    }

    /** Excludes the repair of a store that goes down later, which the change does not cause. */
    private boolean isCaused(Operator operator) {
        return isRepair(operator)
                && !(trouble == Trouble.TWO_SILENT_STORES
                        && operator.description().contains("-down-"));
    }

    private void execute(Command command) {
        long id = command.region().id();
        Region old = world.report(id);
        Operator operator = pd.operators().get(id);
        if (old != null && world.regions.get(id).quorum(now) && !world.execute(command).isEmpty()) {
            boolean added = world.report(id).peers().size() > old.peers().size();
            copiedMib += added && operator != null && isCaused(operator) ? old.flow().sizeMib() : 0;
        }
    }

    private void beat(long store) {
        long used = cluster.regions().onStore(store).sizeMib() << 20;
        long free = capacity - used - otherBytes.getOrDefault(store, 0L);
        pd.storeHeartbeat(store, StoreStats.ofSpace(capacity, free, used));
    }

    /** Returns whether the drained stores are empty and every region satisfies its rules. */
    private boolean finished() {
        for (Region region : cluster.regions().scan(KeySpan.ALL, 0)) {
            Operator running = pd.operators().get(region.id());
            if (running != null
                    && isBalancing(running)
                    && world.regions.get(region.id()).quorum(now)
                    && region.peers().stream().noneMatch(this::leaves)) {
                // Balancing moves only regions that satisfy their rules, and adds a peer meanwhile.
                continue;
            }
            RegionFit fit = Replicas.fit(cluster, region);
            if (region.peers().stream().anyMatch(this::leaves) || !fit.satisfied()) {
                return false;
            }
            for (RegionFit.RuleFit served : fit.rules()) {
                Set<String> zones = new HashSet<>();
                served.stores().forEach(store -> zones.add(store.info().label("zone")));
                if (!served.rule().isolationLevel().isEmpty()
                        && zones.size() < served.rule().count()) {
                    return false;
                }
            }
        }
        return trouble != Trouble.LIMIT_ZERO || !hasWorkWithoutLimit();
    }

    private boolean leaves(Peer peer) {
        return !cluster.stores().get(peer.storeId()).up();
    }

    /** Returns whether the limit of 0 has held back moves to better locations. */
    private boolean hasWorkWithoutLimit() {
        cluster.settings(cluster.settings().with(Setting.REPLICA_SCHEDULE_LIMIT, 64L));
        long start = now;
        runUntilQuiet();
        return lastCaused > start;
    }
}
