package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;

/**
 * Finds and counts regions in abnormal states. A query scans a snapshot of all regions, without
 * blocking the cluster, unless the index's counts show that there is none to find.
 *
 * <p>Create an instance on the "regions" thread, which takes constant time. The instance is then
 * thread-safe.
 */
public final class RegionStateCounts {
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

    /** The states that no region is in. */
    private final Set<Condition> absent = EnumSet.noneOf(Condition.class);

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
        findAbsent(cluster.regions());
    }

    private void findAbsent(RegionIndex index) {
        if (wantedEverywhere >= 0 && index.withFewerPeers(wantedEverywhere) == 0) {
            absent.add(Condition.MISS_PEER);
        }
        if (index.empty() == 0) {
            absent.add(Condition.EMPTY_REGION);
        }
        if (index.withDownPeers() == 0) {
            absent.add(Condition.DOWN_PEER);
        }
        if (index.withPendingPeers() == 0) {
            absent.add(Condition.PENDING_PEER);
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
        if (absent.contains(condition)) {
            return found;
        }
        Predicate<Region> matcher = matcher(condition);
        regions.each(
                region -> {
                    if (matcher.test(region)) {
                        found.add(region);
                    }
                });
        return found;
    }

    /** Returns the test by which {@link #regions} selects. */
    public Predicate<Region> matcher(Condition condition) {
        return region -> regions.reported(region) && is(condition, region);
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
        Condition[] conditions = Condition.values();
        int[] all = new int[conditions.length];
        int[] leaving = new int[all.length];
        int[] isolation = new int[labels.size() + 1];
        regions.each(
                region -> {
                    if (!regions.reported(region)) {
                        return;
                    }
                    int more = is(Condition.OFFLINE_PEER, region) ? 1 : 0;
                    for (Condition condition : conditions) {
                        if (is(condition, region)) {
                            all[condition.ordinal()]++;
                            leaving[condition.ordinal()] += more;
                        }
                    }
                    isolation[Isolation.level(region, stores::get, labels)]++;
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

    private boolean is(Condition condition, Region region) {
        long mib = region.sizeMib();
        long keys = region.keys();
        return switch (condition) {
            case MISS_PEER -> region.peerCount() < wantedPeers(region);
            case EXTRA_PEER -> region.peerCount() > wantedPeers(region);
            case DOWN_PEER -> !region.downPeers().isEmpty();
            case PENDING_PEER -> !region.pendingPeers().isEmpty();
            case OFFLINE_PEER -> !removing.isEmpty() && region.hasPeerOn(removing);
            case LEARNER_PEER -> hasLearner(region);
            case EMPTY_REGION -> region.isEmpty();
            case OVERSIZED_REGION -> mib >= sizes.maxMib() || keys >= sizes.maxKeys();
            case UNDERSIZED_REGION ->
                    mib <= settings.count(Setting.MAX_MERGE_REGION_SIZE)
                            && keys <= RegionSizes.maxMergeKeys(settings);
            case WITNESS_LEADER -> region.leader() != null && region.leader().witness();
        };
    }

    private static boolean hasLearner(Region region) {
        for (int peer = 0; peer < region.peerCount(); peer++) {
            if (region.role(peer) == PeerRole.LEARNER) {
                return true;
            }
        }
        return false;
    }

    private long wantedPeers(Region region) {
        return wantedEverywhere >= 0 ? wantedEverywhere : peersOf(rules.of(region));
    }

    private static long peersOf(List<Rule> rules) {
        return rules.stream().mapToInt(Rule::count).sum();
    }
}
