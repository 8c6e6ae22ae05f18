package org.pdtoolkit.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Builds small clusters from a compact notation. A region is written as the stores of its peers:
 * {@code {1*,2,3L}} has its leader on store 1 and a learner on store 3. The suffixes {@code I} and
 * {@code D} mark an incoming and a demoting voter, {@code w} a witness, {@code p} a pending peer,
 * and {@code d} a down peer. A peer's id equals its store id.
 */
public final class Fixture {
    private static final long GIB = 1L << 30;
    private static final long DOWN_SECONDS = 3_600;

    private Fixture() {}

    /**
     * Creates an empty cluster. New peers get ids from 1001 up, and the store limits are 60 peers
     * per minute.
     */
    public static Cluster cluster() {
        AtomicLong ids = new AtomicLong(1_000);
        Cluster cluster = new Cluster(ids::incrementAndGet, new SplittableRandom(1));
        cluster.now(3_600_000);
        cluster.settings(
                Settings.DEFAULTS
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 60.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 60.0));
        return cluster;
    }

    /** Adds a store with 90 of 100 GiB free that has just sent a heartbeat. */
    public static Store store(Cluster cluster, long id, Map<String, String> labels) {
        Store store = new Store(StoreInfo.of(id, "store" + id, labels));
        store.heartbeat(StoreStats.ofSpace(100 * GIB, 90 * GIB, 10 * GIB), cluster.now());
        cluster.stores().put(store);
        return store;
    }

    /** Adds stores {@code 1} to {@code count} without labels. */
    public static void stores(Cluster cluster, int count) {
        for (long id = 1; id <= count; id++) {
            store(cluster, id, Map.of());
        }
    }

    /** Creates a 10 MiB region that covers all keys. */
    public static Region region(long id, String peers) {
        return region(id, "", "", peers);
    }

    public static Region region(long id, String start, String end, String peers) {
        List<Peer> all = new ArrayList<>();
        Region.Builder builder = Region.builder(id);
        for (String text : peers.replaceAll("[{} ]", "").split(",", -1)) {
            String digits = text.replaceAll("\\D", "");
            String marks = text.substring(digits.length());
            long store = Long.parseLong(digits);
            Peer peer = new Peer(store, store, role(marks), marks.contains("w"));
            all.add(peer);
            if (marks.contains("*")) {
                builder.leader(peer);
            }
            if (marks.contains("p")) {
                builder.pending(peer);
            }
            if (marks.contains("d")) {
                builder.down(peer, DOWN_SECONDS);
            }
        }
        return builder.span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .epoch(new Epoch(1, 1))
                .peers(all)
                .flow(RegionFlow.ofSize(10, 100_000))
                .reported(true)
                .build();
    }

    /**
     * Reports write load on a region for some minutes. A high load makes the region hot after three
     * minutes.
     */
    public static void writes(Cluster cluster, long regionId, long mibPerSecond, int minutes) {
        long bytes = mibPerSecond * 60 << 20;
        Region region = cluster.regions().get(regionId);
        RegionFlow flow = new RegionFlow(10, 100_000, bytes, bytes / 100, 0, 0, 0, 0, 60);
        for (int i = 0; i < minutes; i++) {
            cluster.hot().onRegionHeartbeat(region.toBuilder().flow(flow).build());
        }
    }

    private static PeerRole role(String marks) {
        if (marks.contains("L")) {
            return PeerRole.LEARNER;
        }
        if (marks.contains("I")) {
            return PeerRole.INCOMING_VOTER;
        }
        return marks.contains("D") ? PeerRole.DEMOTING_VOTER : PeerRole.VOTER;
    }
}
