package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreInfo;

/** A random cluster for {@link ProgressSimulation}: its stores, settings and first placement. */
final class ClusterShape {
    static final long MINUTE = 60_000;

    /** A store's hardware, and what administrators have set for it. */
    static final class Node {
        StoreInfo info;
        long capacityGib;

        /** The share of the disk that is used by other files than the regions. */
        double usedRatio;

        double weight;
        double addLimit;

        /** Whether the store was just added, and so has no peers at first. */
        boolean empty;

        /** The time until which the store sets is_busy. */
        long busyUntil;

        Maintenance maintenance;

        long id() {
            return info.id();
        }

        String zone() {
            return info.label("zone");
        }

        boolean offline() {
            return info.state() == NodeState.REMOVING;
        }

        @Override
        public String toString() {
            return "%s %s %sGiB used=%s weight=%s limit=%s%s%s%s"
                    .formatted(
                            id(),
                            info.labels().values(),
                            capacityGib,
                            usedRatio,
                            weight,
                            addLimit,
                            offline() ? " Offline" : "",
                            busyUntil == Long.MAX_VALUE ? " busy" : "",
                            maintenance == null ? "" : " maintenance");
        }
    }

    final Map<Long, Node> nodes = new TreeMap<>();
    final int replicas;
    final boolean tiflash;
    final boolean twoSites;

    /** Whether isolation-level forbids two voters in one zone. */
    final boolean isolated;

    final Settings settings;

    private final SplittableRandom random;

    ClusterShape(SplittableRandom random) {
        this(random, false);
    }

    ClusterShape(SplittableRandom random, boolean twoSites) {
        this.twoSites = twoSites;
        this.random = random;
        replicas = random.nextInt(twoSites ? 2 : 6) == 0 ? 5 : 3;
        boolean ruled = twoSites || random.nextInt(5) > 0;
        tiflash = ruled && !twoSites && random.nextInt(3) == 0;
        int zones = twoSites ? 2 : random.nextInt(3) == 0 ? 0 : replicas + random.nextInt(2);
        isolated = zones > 2 && random.nextInt(3) == 0;
        boolean equal = random.nextInt(3) == 0;
        int count = Math.max(zones, replicas) + 1 + random.nextInt(5);
        for (int i = 0; i < count; i++) {
            String zone =
                    "z" + (twoSites ? i % 2 : i < zones ? i : random.nextInt(Math.max(1, zones)));
            Node node = add(zones == 0 ? Map.of() : Map.of("zone", zone), equal);
            node.empty = i >= Math.max(zones, replicas) && random.nextInt(3) == 0;
        }
        for (int i = tiflash ? 1 + random.nextInt(3) : 0; i > 0; i--) {
            add(Map.of("engine", "tiflash"), equal);
        }
        settings =
                Settings.DEFAULTS
                        .with(Setting.MAX_REPLICAS, (long) replicas)
                        .with(Setting.ENABLE_PLACEMENT_RULES, ruled)
                        .with(Setting.LOCATION_LABELS, zones == 0 ? List.of() : List.of("zone"))
                        .with(Setting.ISOLATION_LEVEL, isolated ? "zone" : "")
                        .with(Setting.ENABLE_JOINT_CONSENSUS, random.nextInt(4) > 0)
                        .with(Setting.MAX_STORE_DOWN_TIME, MINUTE * oneOf(2, 30, 30))
                        .with(Setting.REPLICA_SCHEDULE_LIMIT, oneOf(4L, 64L, 64L))
                        .with(Setting.REGION_SCHEDULE_LIMIT, oneOf(0L, 4L, 2_048L))
                        .with(Setting.MERGE_SCHEDULE_LIMIT, 0L);
    }

    private Node add(Map<String, String> labels, boolean equal) {
        Node node = new Node();
        long id = nodes.size() + 1;
        node.info = StoreInfo.of(id, "store" + id, labels);
        node.capacityGib = equal ? 1_000 : oneOf(100, 200, 500, 1_000, 4_096);
        node.usedRatio = equal ? 0 : oneOf(0.0, 0.0, 0.3, 0.6, 0.7, 0.85);
        node.weight = oneOf(1.0, 1.0, 1.0, 1.0, 1.0, 0.0, 0.1, 3.0);
        node.addLimit = equal ? 15 : oneOf(15, 15, 15, 4, 60, 600);
        nodes.put(id, node);
        return node;
    }

    @SafeVarargs
    private <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    Node anyNode() {
        return nodes.get(1L + random.nextInt(nodes.size()));
    }

    /** Returns regions that satisfy the rules, with their voters in different zones. */
    List<Region> regions(LongSupplier ids) {
        List<Region> regions = new ArrayList<>();
        int count = 8 + random.nextInt(24);
        for (int i = 0; i < count; i++) {
            Map<Long, Integer> ranks = new TreeMap<>();
            nodes.keySet().forEach(id -> ranks.put(id, random.nextInt()));
            List<Node> order = new ArrayList<>(nodes.values());
            order.removeIf(node -> node.empty);
            order.sort(Comparator.comparing(node -> ranks.get(node.id())));
            List<Peer> peers = new ArrayList<>();
            List<String> zones = new ArrayList<>();
            for (Node node : order) {
                boolean free =
                        node.zone().isEmpty()
                                || Collections.frequency(zones, node.zone())
                                        < (twoSites ? TwoSites.voters(node.zone(), replicas) : 1);
                if (!node.info.tiflash() && free && peers.size() < replicas) {
                    zones.add(node.zone());
                    peers.add(Peer.voter(ids.getAsLong(), node.id()));
                }
            }
            order.stream()
                    .filter(node -> node.info.tiflash())
                    .limit(1)
                    .map(node -> new Peer(ids.getAsLong(), node.id(), PeerRole.LEARNER, false))
                    .forEach(peers::add);
            regions.add(
                    Region.builder(ids.getAsLong())
                            .span(new KeySpan(SimWorld.key(i), SimWorld.key((i + 1) % count)))
                            .epoch(new Epoch(2, 5))
                            .peers(peers)
                            .leader(peers.get(0))
                            .flow(RegionFlow.ofSize(oneOf(1, 15, 96, 96, 96), 900_000))
                            .build());
        }
        return regions;
    }
}
