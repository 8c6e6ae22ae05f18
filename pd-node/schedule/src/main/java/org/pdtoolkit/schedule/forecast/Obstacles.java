package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.forecast.Outcome.Cause;
import org.pdtoolkit.schedule.forecast.Outcome.Obstacle;
import org.pdtoolkit.schedule.forecast.RepairRun.Tracked;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.RegionFit.RuleFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides whether the checkers have completed the change for a region, and explains why not. A
 * defect that the region had before the change is no obstacle.
 */
final class Obstacles {
    private static final int LISTED_MAX = 10;

    /**
     * A reason why one region is blocked.
     *
     * @param rule null if the cause does not depend on a rule
     * @param stores the stores that the cause applies to
     */
    record Finding(Cause cause, Rule rule, List<Long> stores) {}

    private record Group(Finding first, Set<Long> stores, RegionTally regions) {}

    private final ClusterChange change;
    private final ModelCluster model;
    private final Cluster cluster;
    private final Set<Long> fullBefore = new TreeSet<>();
    private final Map<List<Object>, Group> groups = new LinkedHashMap<>();

    /** Creates an instance. No operator must have been applied to the model yet. */
    Obstacles(ClusterChange change, ModelCluster model) {
        this.change = change;
        this.model = model;
        cluster = model.cluster;
        cluster.stores().all().stream()
                .filter(store -> StoreFilter.lowSpace(cluster, store))
                .forEach(store -> fullBefore.add(store.id()));
    }

    /** Returns why the change is not complete for the region; empty if it is. */
    List<Finding> find(Tracked tracked) {
        Region region = tracked.region;
        RegionFit old = Replicas.fit(change.before, tracked.original);
        RegionFit fit = Replicas.fit(cluster, region);
        List<Finding> found = new ArrayList<>();
        boolean incomplete = fit.orphans().size() > old.orphans().size();
        for (RuleFit served : fit.rules()) {
            List<Store> staying =
                    served.isolated().stream().filter(store -> !change.drains(store.id())).toList();
            if (served.defects() > defectsBefore(old, served.rule())
                    || served.stores().stream().anyMatch(store -> change.drains(store.id()))) {
                incomplete = true;
                if (staying.size() < served.rule().count()) {
                    found.addAll(noTarget(region, served.rule(), staying));
                }
            }
        }
        if (!incomplete && fit.orphans().stream().noneMatch(p -> change.drains(p.storeId()))) {
            return List.of();
        }
        List<Long> unreachable =
                region.peers().stream()
                        .filter(p -> !model.live(p.storeId()) || region.down(p.id()) != null)
                        .map(Peer::storeId)
                        .toList();
        if (!model.hasQuorum(region)) {
            return List.of(new Finding(Cause.NO_QUORUM, null, unreachable));
        }
        if (found.isEmpty()
                && fit.orphans().stream()
                        .anyMatch(p -> Replicas.keptAfterRecovery(cluster, region, p))) {
            return List.of(new Finding(Cause.KEPT_AFTER_RECOVERY, null, List.of()));
        }
        return found.isEmpty() ? List.of(new Finding(Cause.NO_OPERATOR, null, unreachable)) : found;
    }

    private static int defectsBefore(RegionFit old, Rule rule) {
        for (RuleFit served : old.rules()) {
            if (RegionNeeds.samePlacement(served.rule(), rule)) {
                return served.defects();
            }
        }
        return 0;
    }

    /** Returns why no store takes a peer of the rule; empty if a store would. */
    private List<Finding> noTarget(Region region, Rule rule, List<Store> staying) {
        Map<Cause, List<Long>> rejected = new EnumMap<>(Cause.class);
        for (Store store : cluster.stores().all()) {
            if (matches(rule, store) && region.peerOn(store.id()) == null) {
                Cause cause = rejection(rule, store, staying);
                if (cause == null) {
                    return List.of();
                }
                rejected.computeIfAbsent(cause, key -> new ArrayList<>()).add(store.id());
            }
        }
        if (rejected.isEmpty()) {
            return List.of(new Finding(Cause.TOO_FEW_STORES, rule, List.of()));
        }
        if (rejected.size() > 1) {
            // A store in a free location exists, so its state is the cause.
            rejected.remove(Cause.ISOLATION);
        }
        List<Finding> found = new ArrayList<>();
        rejected.forEach((cause, ids) ->
                found.add(new Finding(cause, cause == Cause.ISOLATION ? rule : null, ids)));
        return found;
    }

    private boolean matches(Rule rule, Store store) {
        return store.up() && rule.allows(store);
    }

    private Cause rejection(Rule rule, Store store, List<Store> staying) {
        if (Isolation.shared(rule, store, staying)) {
            return Cause.ISOLATION;
        }
        if (StoreFilter.specialTarget(store) != null) {
            return Cause.RESERVED_STORE;
        }
        if (!model.live(store.id())) {
            return Cause.STORE_DOWN;
        }
        return StoreFilter.lowSpace(cluster, store) ? Cause.LOW_SPACE : null;
    }

    /** Counts a blocked region. */
    void add(Tracked tracked, List<Finding> findings) {
        Set<List<Object>> counted = new HashSet<>();
        for (Finding finding : findings) {
            List<Object> key =
                    List.of(finding.cause(), finding.rule() == null ? "" : finding.rule().key());
            Group group =
                    groups.computeIfAbsent(
                            key, unused -> new Group(finding, new TreeSet<>(), new RegionTally()));
            group.stores().addAll(finding.stores());
            if (counted.add(key)) {
                group.regions().add(tracked.original, 1, tracked.weight);
            }
        }
    }

    /** Returns the obstacles that block the most regions. */
    List<Obstacle> list() {
        return groups.values().stream()
                .sorted(Comparator.comparingLong(group -> -group.regions().count()))
                .limit(LISTED_MAX)
                .map(group ->
                        new Obstacle(
                                group.first().cause(),
                                Phrases.count(group.regions().count(), "region")
                                        + " would be stuck: "
                                        + message(group),
                                group.regions().count(),
                                group.regions().examples()))
                .toList();
    }

    /** Returns the conditions that stop all repairs. */
    List<Obstacle> halts(ClusterStatus status) {
        List<String> halts = new ArrayList<>(status.halts());
        if (change.after.settings().enabled(Setting.HALT_SCHEDULING)) {
            halts.add("scheduling is halted; run 'pdctl config set halt-scheduling false'");
        }
        if (change.after.settings().count(Setting.REPLICA_SCHEDULE_LIMIT) == 0) {
            halts.add(
                    "replica-schedule-limit is 0; raise it with 'pdctl config set', or see 'pdctl"
                            + " config show temporary' if the value is temporary");
        }
        return halts.stream().map(text -> new Obstacle(Cause.HALTED, text, 0, List.of())).toList();
    }

    private String message(Group group) {
        Rule rule = group.first().rule();
        String stores = Phrases.stores(group.stores());
        return switch (group.first().cause()) {
            case NO_QUORUM ->
                    "no quorum, as the peers on %s are down; start %1$s, or run 'pdctl recover'"
                            .formatted(stores);
            case TOO_FEW_STORES -> tooFewStores(rule);
            case ISOLATION ->
                    ("isolation-level (%s) of %s forbids two replicas in one %1$s, and no store in"
                                            + " an unused %1$s is left; add one first")
                                    .formatted(rule.isolationLevel(), policy(rule))
                            + RuleOwner.alternative(rule);
            case LOW_SPACE ->
                    "the disk usage of %s %s above low-space-ratio (%s); free space or add a store"
                            .formatted(
                                    stores,
                                    fullBefore.containsAll(group.stores()) ? "is" : "would rise",
                                    Phrases.number(
                                            cluster.settings().ratio(Setting.LOW_SPACE_RATIO)));
            case STORE_DOWN ->
                    "the peers can only go to %s, which is down; start it, or add a store"
                            .formatted(stores);
            case RESERVED_STORE ->
                    "the label specialUse reserves %s; remove the label, or add a store"
                            .formatted(stores);
            case KEPT_AFTER_RECOVERY ->
                    "surplus peers stay for up to a day after a restore or forced start;"
                            + " 'pdctl gc-state hold' shows the hold's end";
            case NO_OPERATOR, HALTED -> noOperator(group.stores());
        };
    }

    private String tooFewStores(Rule rule) {
        long matching =
                cluster.stores().all().stream().filter(store -> matches(rule, store)).count();
        if (matching >= rule.count()) {
            return policy(rule)
                    + " cannot be satisfied: every store that matches it already has a peer of the"
                    + " region; add a store"
                    + RuleOwner.alternative(rule);
        }
        String labels =
                rule.constraints().stream()
                        .map(Obstacles::text)
                        .collect(Collectors.joining(" and "));
        return policy(rule)
                + " cannot be satisfied: its count is "
                + rule.count()
                + ", but the number of Up stores that match it"
                + (labels.isEmpty() ? "" : " (" + labels + ")")
                + " is "
                + matching
                + "; add a store, or "
                + RuleOwner.remedy(rule, "lower the count");
    }

    private static String text(LabelConstraint constraint) {
        return (constraint.key()
                        + " "
                        + constraint.op().text()
                        + " "
                        + String.join(",", constraint.values()))
                .strip();
    }

    private String noOperator(Set<Long> unreachable) {
        if (!cluster.rulesEnabled()) {
            for (Setting setting :
                    List.of(
                            Setting.ENABLE_REPLACE_OFFLINE_REPLICA,
                            Setting.ENABLE_MAKE_UP_REPLICA,
                            Setting.ENABLE_REMOVE_EXTRA_REPLICA,
                            Setting.ENABLE_LOCATION_REPLACEMENT)) {
                if (!cluster.settings().enabled(setting)) {
                    return setting.path() + " is false; set it to true with 'pdctl config set'";
                }
            }
        }
        return unreachable.isEmpty()
                ? "no store is allowed to take the leader or the role; check the rules, 'pdctl"
                        + " scheduler show' and the label property reject-leader"
                : "the change is not safe while the peers on %s are down; start %1$s"
                        .formatted(Phrases.stores(unreachable));
    }

    private String policy(Rule rule) {
        return cluster.rulesEnabled() ? "rule " + rule.groupId() + "/" + rule.id() : "max-replicas";
    }
}
