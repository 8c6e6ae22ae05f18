package org.pdtoolkit.schedule.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

/** The actual state of the simulated stores and regions, which PD's view may lag behind. */
final class SimWorld {
    static final long SPLIT_MIB = 96;
    private static final long ELECTION_MILLIS = 10_000;
    private static final long MIB_PER_SECOND = 50;

    /** The distance between the start keys of adjacent regions. Regions split at integer keys. */
    private static final int KEYS = 1 << 20;

    final Map<Long, SimulatedRegion> regions = new TreeMap<>();

    /** The time at which each dead store stopped, by store id. */
    final Map<Long, Long> dead = new TreeMap<>();

    /** The stores with a full disk, which refuse leadership and receive no snapshots. */
    final Set<Long> full = new TreeSet<>();

    /** The stores that look healthy, but on which no snapshot arrives. */
    final Set<Long> stalled = new TreeSet<>();

    /** The stores that get no Raft messages under dr-auto-sync. */
    final Set<Long> cutOff = new TreeSet<>();

    /** Decides whether a region that has a majority commits a command. */
    Predicate<Region> commits = region -> true;

    /** The time that each slow store takes for one queued command, by store id. */
    final Map<Long, Long> slow = new TreeMap<>();

    /** The commands that each store has buffered. A running store drops none. */
    private final Map<Long, Deque<Command>> queues = new TreeMap<>();

    /** The time until which each store works on its last command. */
    private final Map<Long, Long> occupiedUntil = new TreeMap<>();

    /** The store of each region's leader, and the time until which it knows no follower's log. */
    private record Tenure(long storeId, long unsureUntil) {}

    private final Map<Long, Tenure> tenures = new TreeMap<>();

    private final SplittableRandom random;
    private final LongSupplier ids;
    private long now;

    SimWorld(SplittableRandom random, LongSupplier ids) {
        this.random = random;
        this.ids = ids;
    }

    void now(long time) {
        now = time;
    }

    boolean alive(long storeId) {
        return !dead.containsKey(storeId);
    }

    boolean reachable(long storeId) {
        return alive(storeId) && !cutOff.contains(storeId);
    }

    static Bytes key(int at) {
        return at == 0 || at == KEYS ? Bytes.EMPTY : Bytes.utf8(String.format("%07d", at));
    }

    private static int number(Bytes key, int otherwise) {
        return key.isEmpty() ? otherwise : Integer.parseInt(key.toUtf8());
    }

    /** Creates regions with three peers each on the given stores. */
    void fill(int count, List<Long> stores) {
        for (int i = 0; i < count; i++) {
            List<Long> free = new ArrayList<>(stores);
            List<Peer> peers = new ArrayList<>();
            while (peers.size() < 3 && !free.isEmpty()) {
                long store = free.remove(random.nextInt(free.size()));
                peers.add(Peer.voter(ids.getAsLong(), store));
            }
            long id = ids.getAsLong();
            add(
                    Region.builder(id)
                            .span(new KeySpan(key(KEYS / count * i), key(end(i, count))))
                            .epoch(new Epoch(1, 3))
                            .peers(peers)
                            .leader(peers.get(0))
                            .flow(RegionFlow.ofSize(5 + random.nextInt(80), 100_000))
                            .reported(true)
                            .build());
        }
    }

    private static int end(int i, int count) {
        return i == count - 1 ? KEYS : KEYS / count * (i + 1);
    }

    void add(Region region) {
        regions.put(region.id(), new SimulatedRegion(region, this::reachable));
    }

    /** Returns the heartbeat that the region's leader would send, or null if it has no leader. */
    Region report(long id) {
        SimulatedRegion region = regions.get(id);
        if (region == null || !alive(region.leader())) {
            return null;
        }
        Region report = region.report(now);
        Region.Builder full = report.toBuilder().reported(true);
        for (Peer peer : report.peers()) {
            Long stopped = dead.get(peer.storeId());
            if (stopped != null && now - stopped > ELECTION_MILLIS) {
                full.down(peer, (now - stopped) / 1_000);
            }
        }
        return full.build();
    }

    /** Like {@link #report}, but a new leader reports its followers as pending for seconds. */
    Region reportWithLag(long id) {
        Region report = report(id);
        if (report == null) {
            return null;
        }
        long leader = report.leader().storeId();
        Tenure tenure = tenures.get(id);
        if (tenure == null || tenure.storeId() != leader) {
            tenure = new Tenure(leader, tenure == null ? 0 : now + random.nextInt(5_000));
            tenures.put(id, tenure);
        }
        if (now >= tenure.unsureUntil()) {
            return report;
        }
        Region.Builder unsure = report.toBuilder();
        report.peers().stream()
                .filter(peer -> peer.storeId() != leader && !report.isPending(peer.id()))
                .filter(peer -> (peer.id() + leader) % 3 != 0)
                .forEach(unsure::pending);
        return unsure.build();
    }

    /** Returns the number of peers on a store. */
    long peers(long storeId) {
        return regions.values().stream().filter(r -> r.report(now).peerOn(storeId) != null).count();
    }

    /** Buffers a command in the store of the region's leader. */
    void enqueue(Command command) {
        queues.computeIfAbsent(command.region().leader().storeId(), id -> new ArrayDeque<>())
                .add(command);
    }

    /** Returns the longest time that a store needs for the commands in its queue. */
    long backlogMillis() {
        return slow.entrySet().stream()
                .filter(store -> queues.containsKey(store.getKey()))
                .mapToLong(store -> store.getValue() * queues.get(store.getKey()).size())
                .max()
                .orElse(0);
    }

    /**
     * Executes as many buffered commands as the stores have time for. Returns the changed regions.
     */
    List<Long> executeQueued() {
        List<Long> changed = new ArrayList<>();
        queues.forEach((store, queue) -> {
            if (!alive(store)) {
                queue.clear();
            }
            while (!queue.isEmpty() && occupiedUntil.getOrDefault(store, 0L) <= now) {
                occupiedUntil.put(store, now + slow.getOrDefault(store, 0L));
                Command command = queue.remove();
                SimulatedRegion region = regions.get(command.region().id());
                if (region != null && region.quorum(now)) {
                    changed.addAll(execute(command));
                }
            }
        });
        if (!full.isEmpty() || !stalled.isEmpty()) {
            LongPredicate stuck = id -> full.contains(id) || stalled.contains(id);
            regions.values().forEach(region -> region.delayCopies(stuck, now));
        }
        return changed;
    }

    /**
     * Elects new leaders for regions whose leader's store is dead. Returns the ids of those
     * regions.
     */
    List<Long> elect() {
        List<Long> moved = new ArrayList<>();
        regions.forEach((id, region) -> {
            Long stopped = dead.get(region.leader());
            if (stopped != null
                    && now - stopped >= ELECTION_MILLIS
                    && region.quorum(now)
                    && leadAny(region)) {
                moved.add(id);
            }
        });
        return moved;
    }

    boolean leadAny(SimulatedRegion region) {
        List<Peer> peers = new ArrayList<>(region.report(now).peers());
        while (!peers.isEmpty()) {
            if (region.lead(peers.remove(random.nextInt(peers.size())).storeId(), now)) {
                return true;
            }
        }
        return false;
    }

    /** Executes a command. Returns the ids of the regions that changed. */
    List<Long> execute(Command command) {
        long id = command.region().id();
        SimulatedRegion region = regions.get(id);
        if (region == null || !alive(region.leader())) {
            return List.of();
        }
        if (!commits.test(region.report(now))) {
            return List.of();
        }
        if (command.action() instanceof Command.Merge merge) {
            return merge(id, merge.target().id()) ? List.of(merge.target().id()) : List.of();
        }
        if (command.action() instanceof Command.Split) {
            return split(id);
        }
        if (command.action() instanceof Command.TransferLeader transfer
                && full.contains(transfer.to().storeId())
                && !full.contains(region.leader())) {
            return List.of();
        }
        long size = region.report(now).flow().sizeMib();
        long copied = now + 1_000 + size * 1_000 / MIB_PER_SECOND + random.nextInt(20_000);
        return region.execute(command, now, copied) ? List.of(id) : List.of();
    }

    /**
     * Splits a region in half. Returns both region ids, or an empty list if it cannot be split now.
     */
    List<Long> split(long id) {
        Region whole = report(id);
        if (whole == null || whole.inJointState() || !whole.pendingPeers().isEmpty()) {
            return List.of();
        }
        int from = number(whole.startKey(), 0);
        int until = number(whole.endKey(), KEYS);
        if (until - from < 2) {
            return List.of();
        }
        int middle = from + (until - from) / 2;
        long version = whole.epoch().version() + 1;
        long half = Math.max(1, whole.flow().sizeMib() / 2);
        List<Peer> peers = new ArrayList<>();
        whole.peers()
                .forEach(p -> peers.add(new Peer(ids.getAsLong(), p.storeId(), p.role(), false)));
        long made = ids.getAsLong();
        add(
                Region.builder(made)
                        .span(new KeySpan(whole.startKey(), key(middle)))
                        .epoch(new Epoch(version, whole.epoch().confVer()))
                        .peers(peers)
                        .leader(
                                peers.stream()
                                        .filter(p -> p.storeId() == whole.leader().storeId())
                                        .findFirst()
                                        .orElseThrow())
                        .flow(RegionFlow.ofSize(half, half * 10_000))
                        .build());
        regions.get(id).keys(new KeySpan(key(middle), whole.endKey()), version, half);
        return List.of(made, id);
    }

    private boolean merge(long sourceId, long targetId) {
        Region source = report(sourceId);
        Region target = regions.containsKey(targetId) ? report(targetId) : null;
        if (source == null || target == null || !stores(source).equals(stores(target))) {
            return false;
        }
        boolean before = source.endKey().equals(target.startKey()) && !source.endKey().isEmpty();
        boolean behind = target.endKey().equals(source.startKey()) && !target.endKey().isEmpty();
        if (!before && !behind) {
            return false;
        }
        KeySpan span =
                before
                        ? new KeySpan(source.startKey(), target.endKey())
                        : new KeySpan(target.startKey(), source.endKey());
        long version = Math.max(source.epoch().version(), target.epoch().version()) + 1;
        regions.remove(sourceId);
        regions.get(targetId)
                .keys(span, version, source.flow().sizeMib() + target.flow().sizeMib());
        return true;
    }

    private static TreeSet<Long> stores(Region region) {
        TreeSet<Long> stores = new TreeSet<>();
        region.peers().forEach(peer -> stores.add(peer.storeId()));
        return stores;
    }
}
