package org.pdtoolkit.cluster.events;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.MemoryHistory;
import org.pdtoolkit.cluster.history.ReplicatedHistory;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/** A new PD leader with stores 1 to 5 and an event recorder, in virtual time. */
final class RecordedCluster {
    /** The heartbeat of a stalled store. */
    static final StoreStats SUBSTITUTE =
            new StoreStats(0, 0, 0, 0, 0, 0, true, false, 100, Map.of(), 0, 0, 0, 0, 0, 0, 20);

    private static final StoreStats STATS = StoreStats.ofSpace(100L << 30, 90L << 30, 10L << 30);

    final Cluster cluster =
            new Cluster(new AtomicLong(1L << 40)::incrementAndGet, new SplittableRandom(1));
    final Scheduling scheduling = new Scheduling(cluster);
    final MemoryHistory history = new MemoryHistory(cluster::unixMillis);
    final List<String> log = new ArrayList<>();

    /** The lines for which a slow log keeps room. */
    final List<String> rareLog = new ArrayList<>();

    final EventRecorder recorder;

    /** The stores that send no heartbeats. */
    final Set<Long> stopped = new HashSet<>();

    /** The statistics of the stores that are not healthy. */
    final Map<Long, StoreStats> stats = new HashMap<>();

    Records records = Records.of(Map.of());

    private final MemoryKv kv;

    RecordedCluster() {
        this(new MemoryKv(), 0, List.of());
    }

    private RecordedCluster(MemoryKv kv, long unixMillis, List<Region> stored) {
        this.kv = kv;
        kv.put(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(7))).join();
        cluster.unixMillis(unixMillis);
        stored.forEach(this::restore);
        ReplicatedHistory replicated =
                new ReplicatedHistory(history, "pd", 1, kv, Runnable::run, () -> 7);
        EventLog lines =
                new EventLog((level, marker, line) -> {
                    log.add(level + " " + line.get());
                    if (!EventLog.FREQUENT.equals(marker)) {
                        rareLog.add(level + " " + line.get());
                    }
                });
        recorder =
                new EventRecorder(
                        scheduling, () -> records, replicated, lines, cluster::unixMillis);
        for (long id = 1; id <= 5; id++) {
            addStore(id).inherit(cluster.now());
        }
        recorder.tick(cluster.now());
    }

    /** Returns the next leader, which has these regions on disk and is elected after a pause. */
    RecordedCluster failOver(long seconds, Region... stored) {
        RecordedCluster next =
                new RecordedCluster(kv, cluster.unixMillis() + seconds * 1_000, List.of(stored));
        next.stopped.addAll(stopped);
        next.stats.putAll(stats);
        return next;
    }

    /** Returns the statistics of a store with a disk of 100 GiB. */
    static StoreStats stats(long freeGib, long slowScore) {
        return new StoreStats(
                100L << 30,
                freeGib << 30,
                0,
                0,
                0,
                0,
                false,
                false,
                slowScore,
                Map.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                10);
    }

    Store addStore(long id) {
        Store store = new Store(StoreInfo.of(id, "tikv" + id, Map.of()));
        cluster.stores().put(store);
        return store;
    }

    /** Advances the time. Each second, the running stores send a heartbeat. */
    void run(long seconds) {
        for (long second = 0; second < seconds; second++) {
            recorder.tick(cluster.now() + 1_000);
            for (Store store : cluster.stores().all()) {
                if (!stopped.contains(store.id())) {
                    scheduling.storeHeartbeat(store.id(), stats.getOrDefault(store.id(), STATS));
                }
            }
            recorder.tick(cluster.now());
        }
    }

    void heartbeat(Region... regions) {
        for (Region region : regions) {
            recorder.onHeartbeat(scheduling.regionHeartbeat(region.toBuilder().build()));
        }
    }

    /** Caches a region as if it had been loaded from disk. */
    void restore(Region region) {
        cluster.regions().put(region.toBuilder().reported(false).build());
    }

    /** Creates a region on stores 1, 2 and 3. */
    static Region region(long id, String start, String end, long version) {
        return on(
                Region.builder(id)
                        .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                        .epoch(new Epoch(version, 2))
                        .reported(true)
                        .build(),
                1,
                2,
                3);
    }

    /** Creates one of many adjacent regions. */
    static Region numbered(int id) {
        return region(id, "k" + (1_000_000 + id), "k" + (1_000_001 + id), 2);
    }

    /** Returns the region with voters on these stores and its leader on the first. */
    static Region on(Region region, long... stores) {
        List<Peer> peers =
                Arrays.stream(stores)
                        .mapToObj(store -> new Peer(store, store, PeerRole.VOTER, false))
                        .toList();
        return region.toBuilder().peers(peers).leader(peers.get(0)).build();
    }

    List<HistoryEvent> events(EventKind... kinds) {
        List<EventKind> wanted = List.of(kinds);
        return history.events().stream().filter(event -> wanted.contains(event.kind())).toList();
    }

    List<String> texts(EventKind... kinds) {
        return events(kinds).stream().map(HistoryEvent::text).toList();
    }
}
