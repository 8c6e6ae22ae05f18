package org.pdtoolkit.cluster.dryrun;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.dryrun.Preview.Action;
import org.pdtoolkit.cluster.dryrun.Preview.AffectedRegions;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.rule.RuleRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.Store;

/**
 * Predicts which regions a metadata change would reschedule. Loads the stores and rules from before
 * and after the change into two private clusters, and compares how each region fits them.
 */
final class RegionForecast {
    private static final int EXAMPLES_MAX = 5;
    private static final int WARNINGS_MAX = 10;

    /** Bounds the search for better locations, whose cost is regions times stores. */
    private static final long LOCATION_CHECKS_MAX = 20_000_000;

    private static final String EVICTIONS =
            KeyPath.SCHEDULER_CONFIGS + SchedulerType.EVICT_LEADER.text();

    private final Cluster before;
    private final Cluster after;
    private final Map<Action, AffectedRegions> affected = new EnumMap<>(Action.class);
    private final Set<String> warnings = new TreeSet<>();
    private final Set<Rule.Key> checkedRules = new HashSet<>();
    private long locationChecks;

    /** What the checkers have to repair in a region. The counts are numbers of peers. */
    private record Repairs(int missing, int extra, int misplaced, int wrongRole, boolean split) {
        static final Repairs NONE = new Repairs(0, 0, 0, 0, false);
    }

    private RegionForecast(Cluster before, Cluster after) {
        this.before = before;
        this.after = after;
    }

    /** Returns the forecast. Its changes are estimates of the balance that new weights lead to. */
    static Preview of(Records before, Records after, Set<String> paths, RegionReader regions) {
        if (paths.isEmpty()) {
            return new Preview(List.of(), List.of(), List.of(), List.of());
        }
        RegionForecast forecast = new RegionForecast(load(before), load(after));
        boolean storesChanged = paths.stream().anyMatch(path -> path.startsWith(KeyPath.STORES));
        if (storesChanged
                || paths.stream()
                        .anyMatch(
                                path ->
                                        path.startsWith(KeyPath.RULES)
                                                || path.startsWith(KeyPath.RULE_GROUPS))
                || !Objects.equals(
                        ConfigDocument.of(before).section("replication"),
                        ConfigDocument.of(after).section("replication"))) {
            regions.each(region -> forecast.compare(region, storesChanged));
        }
        Set<String> evicted = evictedStores(after);
        evicted.removeAll(evictedStores(before));
        if (!evicted.isEmpty()) {
            regions.each(region -> forecast.evictLeader(region, evicted));
        }
        return new Preview(
                forecast.shares(regions),
                List.copyOf(forecast.affected.values()),
                List.copyOf(forecast.warnings),
                forecast.locationChecks > LOCATION_CHECKS_MAX
                        ? List.of(
                                "moves that only improve isolation, because the cluster"
                                        + " is too large")
                        : List.of());
    }

    private static Cluster load(Records records) {
        Scheduling state = new Scheduling(new Cluster(() -> PeerIds.NONE, new SplittableRandom(0)));
        for (RecordReader reader :
                List.of(new ConfigRecords(), new StoreRecords(), new RuleRecords())) {
            Set<String> paths = new TreeSet<>();
            reader.paths()
                    .forEach(
                            path ->
                                    paths.addAll(
                                            path.endsWith("/")
                                                    ? records.under(path).keySet()
                                                    : Set.of(path)));
            reader.read(paths, records, state);
        }
        return state.cluster();
    }

    private void compare(Region region, boolean storesChanged) {
        RegionFit oldFit = Replicas.fit(before, region);
        RegionFit newFit = Replicas.fit(after, region);
        if (!storesChanged && !oldFit.rules().isEmpty() && rules(oldFit).equals(rules(newFit))) {
            return;
        }
        Repairs old = repairs(before, region, oldFit);
        Repairs next = repairs(after, region, newFit);
        if (next.equals(old)) {
            return;
        }
        rules(newFit).forEach(this::checkEnoughStores);
        if (next.equals(Repairs.NONE)) {
            count(Action.STAY, region);
        } else if (next.split()) {
            count(Action.SPLIT, region);
        } else if (next.misplaced() > old.misplaced()
                || (next.missing() > old.missing() && next.extra() > old.extra())) {
            count(Action.MOVE_PEER, region);
        } else if (next.missing() > old.missing()) {
            count(Action.ADD_PEER, region);
        } else if (next.extra() > old.extra()) {
            count(Action.REMOVE_PEER, region);
        } else if (next.wrongRole() > old.wrongRole()) {
            count(Action.CHANGE_ROLE, region);
        }
    }

    private static List<Rule> rules(RegionFit fit) {
        return fit.rules().stream().map(RegionFit.RuleFit::rule).toList();
    }

    private Repairs repairs(Cluster cluster, Region region, RegionFit fit) {
        if (fit.rules().isEmpty()) {
            return new Repairs(0, 0, 0, 0, cluster.rules().splits(region.span()));
        }
        int missing = 0;
        int misplaced = 0;
        int wrongRole = 0;
        for (RegionFit.RuleFit one : fit.rules()) {
            missing += one.rule().count() - one.peers().size();
            wrongRole += one.otherRole().size();
            int leaving = (int) one.stores().stream().filter(store -> !store.up()).count();
            misplaced += leaving + (hasBetterLocation(cluster, region, one) ? 1 : 0);
        }
        return new Repairs(missing, fit.orphans().size(), misplaced, wrongRole, false);
    }

    private boolean hasBetterLocation(Cluster cluster, Region region, RegionFit.RuleFit fit) {
        List<String> labels = fit.rule().locationLabels();
        if (labels.isEmpty() || locationChecks > LOCATION_CHECKS_MAX) {
            return false;
        }
        for (Store source : fit.stores()) {
            List<Store> others =
                    fit.stores().stream().filter(store -> store.id() != source.id()).toList();
            if (others.stream()
                    .allMatch(other -> Isolation.firstDifference(source, other, labels) == 0)) {
                continue;
            }
            double now = Isolation.towards(source, others, labels);
            for (Store target : cluster.stores().all()) {
                locationChecks++;
                if (target.up()
                        && region.peerOn(target.id()) == null
                        && fit.rule().allows(target)
                        && Isolation.towards(target, others, labels) > now) {
                    return true;
                }
            }
        }
        return false;
    }

    private void checkEnoughStores(Rule rule) {
        if (warnings.size() < WARNINGS_MAX && checkedRules.add(rule.key())) {
            long stores =
                    after.stores().all().stream()
                            .filter(store -> store.up() && rule.allows(store))
                            .count();
            if (stores < rule.count()) {
                warnings.add(
                        "rule "
                                + rule.groupId()
                                + "/"
                                + rule.id()
                                + " cannot be satisfied: its count is "
                                + rule.count()
                                + ", but the number of Up stores that match it is "
                                + stores);
            }
        }
    }

    private static Set<String> evictedStores(Records records) {
        Set<String> ids = new HashSet<>();
        Bytes stored = records.get(EVICTIONS);
        if (stored != null
                && RecordDiff.json(stored) instanceof Map<?, ?> config
                && config.get("store-id-ranges") instanceof Map<?, ?> stores) {
            stores.keySet().forEach(id -> ids.add(id.toString()));
        }
        return ids;
    }

    private void evictLeader(Region region, Set<String> stores) {
        if (region.leader() != null
                && stores.contains(Long.toUnsignedString(region.leader().storeId()))) {
            count(Action.TRANSFER_LEADER, region);
        }
    }

    private void count(Action action, Region region) {
        AffectedRegions old =
                affected.getOrDefault(action, new AffectedRegions(action, 0, 0, List.of()));
        List<Long> examples = old.examples();
        if (examples.size() < EXAMPLES_MAX) {
            examples =
                    Stream.concat(examples.stream(), Stream.of(region.id()))
                            .sorted(Long::compareUnsigned)
                            .toList();
        }
        affected.put(
                action,
                new AffectedRegions(
                        action,
                        old.count() + 1,
                        old.sizeMib() + region.flow().sizeMib(),
                        examples));
    }

    /** Estimates the leaders and peers of each store whose weight changes, once it is balanced. */
    private List<Effect> shares(RegionReader regions) {
        List<Effect> estimates = new ArrayList<>();
        for (Store store : after.stores().all()) {
            Store old = before.stores().get(store.id());
            if (old == null || !store.up()) {
                continue;
            }
            if (old.leaderWeight() != store.leaderWeight()) {
                estimates.add(
                        share(
                                "leaders",
                                store,
                                Store::leaderWeight,
                                regions,
                                region ->
                                        region.leader() == null
                                                ? List.of()
                                                : List.of(region.leader())));
            }
            if (old.regionWeight() != store.regionWeight()) {
                estimates.add(share("regions", store, Store::regionWeight, regions, Region::peers));
            }
        }
        estimates.removeIf(estimate -> estimate.before().equals(estimate.after()));
        return estimates;
    }

    private Effect share(
            String name,
            Store store,
            ToDoubleFunction<Store> weight,
            RegionReader regions,
            Function<Region, List<Peer>> counted) {
        Map<Long, Long> counts = new HashMap<>();
        regions.each(
                region ->
                        counted.apply(region)
                                .forEach(peer -> counts.merge(peer.storeId(), 1L, Long::sum)));
        long total = 0;
        double weights = 0;
        for (Store other : after.stores().all()) {
            if (other.up() && other.info().tiflash() == store.info().tiflash()) {
                total += counts.getOrDefault(other.id(), 0L);
                weights += weight.applyAsDouble(other);
            }
        }
        long now = counts.getOrDefault(store.id(), 0L);
        long target =
                weights == 0 ? now : Math.round(total * weight.applyAsDouble(store) / weights);
        return new Effect(
                name + " on store " + Long.toUnsignedString(store.id()) + " (estimate)",
                now,
                Math.min(target, regions.size()));
    }
}
