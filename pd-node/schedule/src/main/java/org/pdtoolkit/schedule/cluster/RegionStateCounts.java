package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;

/**
 * Finds and counts regions in abnormal states. Heartbeats do not maintain these statistics: each
 * query scans a snapshot of all regions, without blocking the cluster.
 *
 * <p>Create an instance on the "regions" thread, which takes constant time. The instance is then
 * thread-safe.
 */
public final class RegionStateCounts {
    private static final long EMPTY_MIB = 1;

    /** The key in {@link Counts#isolation} for regions that have two peers in the same location. */
    public static final String NOT_ISOLATED = "none";

    /** A region state, with its name in PD's HTTP API and metrics. */
    public enum Condition {
        MISS_PEER("miss-peer"),
        EXTRA_PEER("extra-peer"),
        DOWN_PEER("down-peer"),
        PENDING_PEER("pending-peer"),
        /** A peer is on a store that is being removed. */
        OFFLINE_PEER("offline-peer"),
        LEARNER_PEER("learner-peer"),
        EMPTY_REGION("empty-region"),
        OVERSIZED_REGION("oversized-region"),
        UNDERSIZED_REGION("undersized-region"),
        WITNESS_LEADER("witness-leader");

        private final String text;

        Condition(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }

        public static Optional<Condition> of(String text) {
            return Arrays.stream(values()).filter(one -> one.text.equals(text)).findFirst();
        }
    }

    private final RegionReader regions;
    private final RuleSet rules;
    private final Settings settings;
    private final RegionSizes sizes;
    private final List<String> labels;

    /** The number of peers that every region should have, or -1 if that depends on its keys. */
    private final long wantedEverywhere;

    private final Set<Long> removing = new HashSet<>();

    /**
     * Copies of the stores by id, used to compute isolation levels. TiFlash stores are excluded.
     */
    private final Map<Long, Store> stores = new HashMap<>();

    private RegionStateCounts(Cluster cluster) {
        regions = cluster.regions().snapshot();
        rules = cluster.rules();
        settings = cluster.settings();
        sizes = cluster.regionSizes();
        labels = settings.strings(Setting.LOCATION_LABELS);
        if (!settings.enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            wantedEverywhere = settings.count(Setting.MAX_REPLICAS);
        } else {
            wantedEverywhere =
                    rules.splits(KeySpan.ALL) ? -1 : peersOf(rules.of(Region.builder(0).build()));
        }
        for (Store store : cluster.stores().all()) {
            if (store.removing()) {
                removing.add(store.id());
            }
            if (!store.info().tiflash()) {
                stores.put(store.id(), new Store(store.info()));
            }
        }
    }

    public static RegionStateCounts of(Cluster cluster) {
        return new RegionStateCounts(cluster);
    }

    /**
     * Returns the regions in the given state. Regions that have sent no heartbeat to the current PD
     * leader are omitted.
     */
    public List<Region> regions(Condition condition) {
        List<Region> found = new ArrayList<>();
        regions.each(
                region -> {
                    if (regions.reported(region) && is(condition, region)) {
                        found.add(region);
                    }
                });
        return found;
    }

    /**
     * Region counts by state and by isolation level.
     *
     * @param all the number of regions in each state
     * @param removing the same, but only for regions with a peer on a store that is being removed
     * @param isolation the number of regions by the highest-level location label that separates all
     *     their peers; {@link #NOT_ISOLATED} if two peers share a location
     */
    public record Counts(
            Map<Condition, Integer> all,
            Map<Condition, Integer> removing,
            Map<String, Integer> isolation) {}

    /** Computes all counts in one pass over the regions. */
    public Counts counts() {
        int[] all = new int[Condition.values().length];
        int[] leaving = new int[all.length];
        int[] isolation = new int[labels.size() + 1];
        regions.each(
                region -> {
                    if (!regions.reported(region)) {
                        return;
                    }
                    int more = is(Condition.OFFLINE_PEER, region) ? 1 : 0;
                    for (Condition condition : Condition.values()) {
                        if (is(condition, region)) {
                            all[condition.ordinal()]++;
                            leaving[condition.ordinal()] += more;
                        }
                    }
                    isolation[isolation(region)]++;
                });
        Map<String, Integer> byLabel = new TreeMap<>();
        for (int i = 0; i < isolation.length; i++) {
            byLabel.put(i < labels.size() ? labels.get(i) : NOT_ISOLATED, isolation[i]);
        }
        return new Counts(byCondition(all), byCondition(leaving), byLabel);
    }

    private static Map<Condition, Integer> byCondition(int[] counts) {
        Map<Condition, Integer> named = new EnumMap<>(Condition.class);
        for (Condition condition : Condition.values()) {
            named.put(condition, counts[condition.ordinal()]);
        }
        return named;
    }

    /**
     * Returns the index of the highest-level location label that separates all the region's peers,
     * or the number of labels if none does.
     */
    private int isolation(Region region) {
        List<Peer> peers = region.peers();
        int last = labels.isEmpty() ? labels.size() : 0;
        for (int i = 0; i < peers.size(); i++) {
            Store one = stores.get(peers.get(i).storeId());
            for (int j = i + 1; j < peers.size() && one != null; j++) {
                Store other = stores.get(peers.get(j).storeId());
                if (other != null) {
                    int difference = Isolation.firstDifference(one, other, labels);
                    last = difference < 0 ? labels.size() : Math.max(last, difference);
                }
            }
        }
        return last;
    }

    private boolean is(Condition condition, Region region) {
        long mib = region.sizeMib();
        long keys = region.keys();
        return switch (condition) {
            case MISS_PEER -> region.peers().size() < wantedPeers(region);
            case EXTRA_PEER -> region.peers().size() > wantedPeers(region);
            case DOWN_PEER -> !region.downPeers().isEmpty();
            case PENDING_PEER -> !region.pendingPeers().isEmpty();
            case OFFLINE_PEER ->
                    !removing.isEmpty()
                            && region.peers().stream()
                                    .anyMatch(p -> removing.contains(p.storeId()));
            case LEARNER_PEER -> region.peers().stream().anyMatch(Peer::isLearner);
            case EMPTY_REGION -> mib <= EMPTY_MIB;
            case OVERSIZED_REGION -> mib >= sizes.maxMib() || keys >= sizes.maxKeys();
            case UNDERSIZED_REGION ->
                    mib <= settings.count(Setting.MAX_MERGE_REGION_SIZE)
                            && keys <= RegionSizes.maxMergeKeys(settings);
            case WITNESS_LEADER -> region.leader() != null && region.leader().witness();
        };
    }

    private long wantedPeers(Region region) {
        return wantedEverywhere >= 0 ? wantedEverywhere : peersOf(rules.of(region));
    }

    private static long peersOf(List<Rule> rules) {
        return rules.stream().mapToInt(Rule::count).sum();
    }
}
