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
import java.util.function.Predicate;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.region.RegionTraits;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Finds and counts regions in abnormal states. A query reads a snapshot, without blocking the
 * cluster. It skips the parts in which an earlier query under the same rules and settings found
 * nothing.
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

    private final int version;
    private final Set<Long> removing = new HashSet<>();

    private final List<StoreInfo> stores = new ArrayList<>();

    private RegionStateCounts(Cluster cluster) {
        regions = cluster.regions().snapshot();
        rules = cluster.effectiveRules();
        settings = cluster.settings();
        sizes = cluster.regionSizes();
        labels = settings.strings(Setting.LOCATION_LABELS);

        for (Store store : cluster.stores().all()) {
            if (store.removing()) {
                removing.add(store.id());
            }
            stores.add(store.info());
        }
        version = cluster.regions().traitsVersion(List.of(rules, settings, sizes, removing));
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
                new RegionTraits(version, this::conditions), 1 << condition.ordinal(), found::add);
        return found;
    }

    private int conditions(Region region) {
        if (!regions.reported(region)) {
            return 0;
        }
        long surplus = region.peerCount();
        for (Rule rule : rules.of(region)) {
            surplus -= rule.count();
        }
        return bit(Condition.MISS_PEER, surplus < 0)
                | bit(Condition.EXTRA_PEER, surplus > 0)
                | bit(Condition.DOWN_PEER, !region.downPeers().isEmpty())
                | bit(Condition.PENDING_PEER, !region.pendingPeers().isEmpty())
                | bit(Condition.OFFLINE_PEER, !removing.isEmpty() && region.hasPeerOn(removing))
                | bit(Condition.LEARNER_PEER, hasLearner(region))
                | bit(
                        Condition.WITNESS_LEADER,
                        region.leader() != null && region.leader().witness())
                | sizeConditions(region, settings, sizes);
    }

    /**
     * Returns a bit for each condition of the region's size. If they change, it must be put again.
     */
    public static int sizeConditions(Region region, Settings settings, RegionSizes sizes) {
        long mib = region.sizeMib();
        long keys = region.keys();
        return bit(Condition.EMPTY_REGION, region.isEmpty())
                | bit(Condition.OVERSIZED_REGION, mib >= sizes.maxMib() || keys >= sizes.maxKeys())
                | bit(
                        Condition.UNDERSIZED_REGION,
                        mib <= settings.count(Setting.MAX_MERGE_REGION_SIZE)
                                && keys <= RegionSizes.maxMergeKeys(settings));
    }

    private static int bit(Condition condition, boolean holds) {
        return holds ? 1 << condition.ordinal() : 0;
    }

    /** Returns the test by which {@link #regions} selects. */
    public Predicate<Region> matcher(Condition condition) {
        return region -> (conditions(region) & bit(condition, true)) != 0;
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
        Map<Long, Store> isolated = new HashMap<>();
        stores.stream()
                .filter(info -> !info.tiflash())
                .forEach(info -> isolated.put(info.id(), new Store(info)));
        int[] all = new int[Condition.values().length];
        int[] leaving = new int[all.length];
        int[] isolation = new int[labels.size() + 1];
        regions.each(region -> {
            if (!regions.reported(region)) {
                return;
            }
            int bits = conditions(region);
            for (int i = 0; i < all.length; i++) {
                all[i] += bits >> i & 1;
                leaving[i] += bits >> i & bits >> Condition.OFFLINE_PEER.ordinal() & 1;
            }
            isolation[Isolation.level(region, isolated::get, labels)]++;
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

    private static boolean hasLearner(Region region) {
        for (int peer = 0; peer < region.peerCount(); peer++) {
            if (region.role(peer) == PeerRole.LEARNER) {
                return true;
            }
        }
        return false;
    }
}
