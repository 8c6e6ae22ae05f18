package org.pdtoolkit.schedule.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.outage.ClusterSnapshot;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * A seeded cluster in which PD is asked whether stores may stop, and the stores then stop.
 *
 * <p>Regions start with learners, witnesses, TiFlash replicas and joint states, and the real
 * checkers and random operators move them. Stores fail, some just before the question, restart or
 * run out of space, and a new PD leader may start from an old, incomplete cache. The outcome is
 * read from {@link SimWorld} alone.
 */
final class OutageSimulation {
    private static final long STEP_MILLIS = 1_000;
    private static final long BEAT_STEPS = 10;
    private static final long REGION_BEAT_STEPS = 60;
    private static final long GIB = 1L << 30;
    private static final List<Long> TIFLASH = List.of(21L, 22L);

    private final SplittableRandom random;
    private final SimWorld world;
    private final Settings settings;
    private final Map<Long, StoreInfo> stores = new TreeMap<>();
    private final List<Long> tikv = new ArrayList<>();

    /** The peers in each region's last heartbeat. A region reports when they change. */
    private final Map<Long, List<Object>> reported = new HashMap<>();

    private final Map<Long, Long> reconnectsAt = new HashMap<>();

    /** The time until which the restarted store's peer lacks entries, by region id. */
    private final Map<Long, Long> behindUntil = new HashMap<>();

    private long restarted;
    private long busyUntil;

    /** Whether the store that fails to append has a hung Raft loop instead of a full disk. */
    private boolean stalls;

    private Scheduling pd;
    private long ids = 1_000;
    private long now = 1_000_000;

    /** The operators that the verdict knew; null before the verdict. Later ones do not run. */
    private List<Operator> known;

    /** Null in majority mode. */
    private final TwoSites sites;

    OutageSimulation(long seed) {
        this(seed, false);
    }

    OutageSimulation(long seed, boolean twoSites) {
        random = new SplittableRandom(seed);
        world = new SimWorld(random, () -> ++ids);
        int replicas = random.nextInt(3) == 0 ? 5 : 3;
        for (long id = replicas + 1 + random.nextInt(5); id > 0; id--) {
            tikv.add(id);
            stores.put(
                    id,
                    StoreInfo.of(
                            id,
                            "h" + id + ":1",
                            twoSites && id == 9
                                    ? Map.of()
                                    : Map.of("zone", "z" + (twoSites ? (id + 1) % 2 : id % 3))));
        }
        TIFLASH.forEach(
                id -> stores.put(id, StoreInfo.of(id, "h" + id, Map.of("engine", "tiflash"))));
        settings =
                Settings.DEFAULTS
                        .with(Setting.MAX_REPLICAS, (long) replicas)
                        .with(Setting.PATROL_REGION_INTERVAL, 1_000L)
                        .with(Setting.MAX_STORE_DOWN_TIME, 30_000L)
                        .with(Setting.REPLICA_SCHEDULE_LIMIT, random.nextBoolean() ? 64L : 0L)
                        .with(Setting.ENABLE_JOINT_CONSENSUS, random.nextInt(4) > 0)
                        .with(
                                Setting.LOCATION_LABELS,
                                random.nextBoolean() ? List.of("zone") : List.of());
        sites = twoSites ? new TwoSites(world, stores.values()) : null;
        world.fill(2 + random.nextInt(8), tikv);
        world.regions.replaceAll((id, region) ->
                new SimulatedRegion(vary(region.report(now), replicas), world::reachable));
        elect(List.of());
        run();
    }

    private Region vary(Region region, int replicas) {
        List<Long> free = new ArrayList<>(tikv);
        List<Peer> peers = new ArrayList<>();
        while (peers.size() <= replicas) {
            List<Long> allowed = new ArrayList<>(free);
            if (sites != null && peers.size() < replicas && random.nextInt(20) > 0) {
                allowed.retainAll(zone("z" + peers.size() % 2));
            }
            List<Long> choices = allowed.isEmpty() ? free : allowed;
            Long store = choices.get(random.nextInt(choices.size()));
            free.remove(store);
            peers.add(Peer.voter(++ids, store));
        }
        Peer spare = peers.remove(replicas);
        switch (random.nextInt(12)) {
            case 0 -> peers.add(spare.as(PeerRole.LEARNER));
            case 1 -> peers.add(spare);
            case 2 -> {
                peers.set(1, peers.get(1).as(PeerRole.DEMOTING_VOTER));
                peers.add(spare.as(PeerRole.INCOMING_VOTER));
            }
            case 3 -> {
                for (int i = 1 + random.nextInt(replicas - 1); i < replicas; i++) {
                    Peer full = peers.get(i);
                    peers.set(i, new Peer(full.id(), full.storeId(), PeerRole.VOTER, true));
                }
            }
            case 4, 5 ->
                    TIFLASH.subList(0, 1 + random.nextInt(2))
                            .forEach(store -> peers.add(Peer.learner(++ids, store)));
            default -> {}
        }
        return region.toBuilder().peers(peers).leader(peers.get(0)).build();
    }

    /** Runs the cluster up to the moment of the question. */
    private void run() {
        List<Region> onDisk = new ArrayList<>();
        world.regions.values().forEach(region -> onDisk.add(region.report(now)));
        int steps = 12 + random.nextInt(60);
        int oldFailure = random.nextInt(5 * steps);
        int newFailure = steps - 1 - random.nextInt(80);
        int election = steps - 1 - random.nextInt(150);
        int fills = random.nextInt(8 * steps);
        int restarts = steps - 1 - random.nextInt(3 * steps);
        for (int i = 0; i < steps; i++) {
            // A disk fills slowly, so at least one heartbeat shows it.
            if (i == fills && i < steps - BEAT_STEPS) {
                world.full.add(tikv.get(random.nextInt(tikv.size())));
                stalls = fills % 2 == 0;
            }
            if (i == restarts) {
                restart(tikv.get(random.nextInt(tikv.size())));
            }
            if (i == oldFailure || (i == newFailure && i > steps - 20)) {
                world.dead.putIfAbsent(anyStore(), now);
            }
            if (i == election && i > steps - 30) {
                onDisk.removeIf(region -> random.nextInt(6) == 0);
                elect(onDisk);
            }
            step();
        }
    }

    /**
     * Restarts a store. Some of its peers need a snapshot, and idle regions keep it busy for
     * minutes.
     */
    private void restart(long id) {
        if (!world.alive(id)) {
            return;
        }
        restarted = id;
        busyUntil = now + random.nextLong(240_000);
        for (long region : world.regions.keySet()) {
            if (random.nextBoolean()) {
                behindUntil.put(region, now + random.nextLong(busyUntil - now + 1));
            }
        }
        StoreInfo old = stores.get(id);
        stores.put(
                id,
                new StoreInfo(
                        id,
                        old.address(),
                        "",
                        "",
                        "",
                        "",
                        "",
                        old.labels(),
                        old.state(),
                        false,
                        pd.cluster().unixMillis() / 1_000,
                        0));
        pd.cluster().stores().get(id).info(stores.get(id));
    }

    private boolean isBehind(long region, Peer peer) {
        return peer.storeId() == restarted && now < behindUntil.getOrDefault(region, 0L);
    }

    private StoreStats stats(long store) {
        boolean stalled = stalls && world.full.contains(store);
        long available = world.full.contains(store) && !stalled ? GIB : 900 * GIB;
        boolean busy = store == restarted && now < busyUntil;
        return new StoreStats(
                1_000 * GIB,
                available,
                1_000 * GIB - available,
                0,
                0,
                0,
                busy || stalled,
                false,
                stalled ? 100 : 1,
                Map.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                stalled ? 20 : 10);
    }

    private long anyStore() {
        return random.nextInt(8) == 0
                ? TIFLASH.get(random.nextInt(TIFLASH.size()))
                : tikv.get(random.nextInt(tikv.size()));
    }

    private void elect(List<Region> cache) {
        Cluster cluster = new Cluster(() -> ++ids, random.split());
        cluster.settings(settings);
        if (sites != null) {
            TwoSites.setRules(cluster, (int) settings.count(Setting.MAX_REPLICAS));
        }
        cluster.now(now);
        for (StoreInfo info : stores.values()) {
            Store store = new Store(info);
            store.inherit(now);
            cluster.stores().put(store);
        }
        cache.forEach(region -> cluster.regions().put(region.toBuilder().reported(false).build()));
        pd = new Scheduling(cluster);
        reported.clear();
        world.regions.keySet().forEach(id -> reconnectsAt.put(id, now + random.nextInt(10_000)));
    }

    private void step() {
        now += STEP_MILLIS;
        world.now(now);
        world.elect();
        pd.cluster().now(now);
        if (sites != null) {
            sites.tick(pd.cluster());
        }
        pd.operators().tick();
        if (known == null) {
            pd.patrol().tick(DiagnosisListener.SILENT, () -> false);
            moveAnyPeer();
        }
        for (long store : stores.keySet()) {
            if (world.alive(store) && (now / STEP_MILLIS + 3 * store) % BEAT_STEPS == 0) {
                pd.storeHeartbeat(store, stats(store));
                if (sites != null) {
                    sites.onHeartbeat(store);
                }
            }
        }
        for (Command command : pd.takeCommands()) {
            long id = command.region().id();
            boolean runs = known == null || known.contains(pd.operators().get(id));
            if (runs && world.regions.get(id).quorum(now)) {
                world.execute(command);
            }
        }
        world.regions.keySet().forEach(this::report);
    }

    /** Stands in for the balancers, which would take most of the test's time. */
    private void moveAnyPeer() {
        List<Region> regions = pd.cluster().regions().scan(KeySpan.ALL, 0);
        if (regions.isEmpty() || !pd.patrol().prepared() || random.nextInt(8) > 0) {
            return;
        }
        Region region = regions.get(random.nextInt(regions.size()));
        long from = region.peers().get(random.nextInt(region.peers().size())).storeId();
        long to = tikv.get(random.nextInt(tikv.size()));
        try {
            OperatorBuilder move = OperatorBuilder.of(pd.cluster(), region, "move");
            pd.operators().add(move.remove(from).add(Peer.voter(++ids, to)).build());
        } catch (OperatorRefused e) {
            // The random move is not valid for this region.
        }
    }

    /**
     * Sends a heartbeat. As in TiKV, a voter does not become pending just because it has failed,
     * and only the periodic heartbeat shows that a restarted peer is behind.
     */
    private void report(long id) {
        Region region = world.reportWithLag(id);
        if (region == null || now < reconnectsAt.get(id) || !world.regions.get(id).quorum(now)) {
            return;
        }
        Region.Builder report =
                Region.builder(id)
                        .span(region.span())
                        .epoch(region.epoch())
                        .peers(region.peers())
                        .leader(region.leader())
                        .flow(region.flow())
                        .reported(true);
        List<Peer> pending =
                region.pendingPeers().stream()
                        .filter(peer -> peer.isLearner() || world.alive(peer.storeId()))
                        .toList();
        pending.forEach(report::pending);
        region.peers().stream()
                .filter(peer -> isBehind(id, peer) && !pending.contains(peer))
                .forEach(report::pending);
        List<Object> state = List.of(region.peers(), region.leader(), pending);
        boolean due = (now / STEP_MILLIS + 7 * id) % REGION_BEAT_STEPS == 0;
        if (!state.equals(reported.put(id, state)) || due) {
            pd.regionHeartbeat(report.build());
        }
    }

    /** Returns one or two stores, or a zone. */
    Set<Long> chooseStores() {
        return switch (random.nextInt(6)) {
            case 0 -> zone("z" + random.nextInt(3));
            case 1 -> new TreeSet<>(List.of(anyStore(), anyStore()));
            default -> Set.of(anyStore());
        };
    }

    Set<Long> zone(String name) {
        Set<Long> members = new TreeSet<>(tikv);
        members.removeIf(id -> !stores.get(id).label("zone").equals(name));
        return members;
    }

    /**
     * Returns whether a TiFlash store is dead, has sent no heartbeat to this PD leader, or is about
     * to lose a peer.
     */
    boolean tiflashInDoubt() {
        return known.stream()
                        .flatMap(operator -> operator.steps().stream())
                        .anyMatch(step ->
                                step instanceof RemovePeer remove
                                        && TIFLASH.contains(remove.peer().storeId()))
                || TIFLASH.stream()
                        .anyMatch(id ->
                                !world.alive(id)
                                        || !pd.cluster().stores().get(id).hasHeartbeatInTerm());
    }

    /** Returns whether a store is catching up, or PD lists a peer as pending that is not. */
    boolean lagInDoubt() {
        for (Region cached : pd.cluster().regions().scan(KeySpan.ALL, 0)) {
            Region actual = world.regions.get(cached.id()).report(now);
            if (cached.pendingPeers().stream().anyMatch(peer -> !actual.isPending(peer.id()))) {
                return true;
            }
        }
        return pd.cluster().assess(restarted).is(StoreAssessment.State.CATCHING_UP);
    }

    boolean hasOperators() {
        return !known.isEmpty();
    }

    ClusterSnapshot snapshot() {
        return new ClusterSnapshot(pd.cluster(), pd.operators(), pd.maintenance(), List.of());
    }

    /**
     * Returns the verdict.
     *
     * @param confirm whether to wait for new heartbeats before a yes, as pdctl does
     */
    OutageVerdict ask(Set<Long> stopping, boolean confirm) {
        long asked = now;
        OutageVerdict verdict = snapshot().okToStop(stopping, 0);
        while (confirm && verdict.safe() && !verdict.unconfirmed().isEmpty()) {
            step();
            verdict = snapshot().okToStop(stopping, now - asked);
        }
        known = List.copyOf(pd.operators().running());
        return verdict;
    }

    /** Begins a maintenance with {@code --allow-async}, and waits two heartbeats. */
    void allowAsync(Set<Long> stopping) {
        stopping.forEach(id ->
                pd.maintenance().set(id, new Maintenance(0, Long.MAX_VALUE, "admin", 0, true)));
        for (int i = 0; i <= 2 * BEAT_STEPS; i++) {
            step();
        }
    }

    /** Returns whether every region would commit now without these stores. */
    boolean commitsWithout(Set<Long> stopped) {
        return world.regions.keySet().stream().allMatch(id -> commits(id, stopped));
    }

    /**
     * Stops the stores one by one, and keeps them down beyond {@code wait-store-timeout} and {@code
     * max-store-down-time}. Returns whether every region commits throughout.
     */
    boolean commitsWhileStopped(Set<Long> stopping) {
        Deque<Long> running = new ArrayDeque<>(new TreeSet<>(stopping));
        boolean fromLast = random.nextBoolean();
        for (int i = 0; i < 90 + 15 * stopping.size(); i++) {
            if (i % 15 == 0 && !running.isEmpty()) {
                world.dead.putIfAbsent(
                        fromLast ? running.removeLast() : running.removeFirst(), now);
            }
            step();
            if (!commitsWithout(stopping)) {
                return false;
            }
        }
        return true;
    }

    /** Returns two stores of the second site, and perhaps one of the first. */
    Set<Long> chooseRacks() {
        List<Long> west = new ArrayList<>(zone(TwoSites.WEST));
        Set<Long> chosen = new TreeSet<>();
        while (chosen.size() < 2 && !west.isEmpty()) {
            chosen.add(west.remove(random.nextInt(west.size())));
        }
        if (random.nextBoolean()) {
            chosen.add(zone(TwoSites.EAST).iterator().next());
        }
        return chosen;
    }

    /** Lets the running operators continue for a random time, as while an administrator types. */
    void hesitate() {
        for (int steps = random.nextInt(30); steps > 0; steps--) {
            step();
        }
    }

    /** Stops the stores, and returns whether a region is unavailable then or in the next 30 s. */
    boolean stop(Set<Long> stopping) {
        List<Long> onTiflash =
                world.regions.keySet().stream().filter(id -> onTiflash(id, stopping)).toList();
        stopping.forEach(store -> world.dead.putIfAbsent(store, now));
        boolean outage =
                onTiflash.stream().anyMatch(id -> !servedByTiflash(id))
                        || !world.regions.keySet().stream().allMatch(id -> commits(id, stopping));
        for (int i = 0; i < 30 && !outage; i++) {
            outage = !world.regions.values().stream().allMatch(this::serves);
            step();
        }
        return outage;
    }

    /**
     * Returns whether a quorum takes new entries. A peer that is behind matters only if the stop
     * takes a vote.
     */
    private boolean commits(long id, Set<Long> stopped) {
        List<Peer> peers = world.regions.get(id).report(now).peers();
        boolean losesVote =
                peers.stream()
                        .anyMatch(peer -> !peer.isLearner() && stopped.contains(peer.storeId()));
        Predicate<Peer> appends =
                peer ->
                        world.reachable(peer.storeId())
                                && !stopped.contains(peer.storeId())
                                && !world.full.contains(peer.storeId())
                                && !(losesVote && isBehind(id, peer));
        return Quorum.serves(peers, i -> appends.test(peers.get(i)))
                && (sites == null || sites.commits(world.regions.get(id).report(now), appends));
    }

    private boolean serves(SimulatedRegion region) {
        return region.quorum(now)
                && readyPeers(region).stream().anyMatch(p -> !p.isLearner() && !p.witness());
    }

    private boolean onTiflash(long region, Set<Long> among) {
        return readyPeers(world.regions.get(region)).stream()
                .anyMatch(p -> TIFLASH.contains(p.storeId()) && among.contains(p.storeId()));
    }

    private boolean servedByTiflash(long region) {
        return onTiflash(region, stores.keySet());
    }

    private List<Peer> readyPeers(SimulatedRegion region) {
        Region state = region.report(now);
        return state.peers().stream().filter(peer -> !state.isPending(peer.id())).toList();
    }
}
