package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.SiteLayout;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * The stores, settings and rules of a cluster before and after a change. The regions of the two
 * clusters are not used.
 */
public final class ClusterChange {
    final Cluster before;
    final Cluster after;

    /** The stores whose labels differ, or that are Up on only one side. */
    private final Set<Long> changedStores = new HashSet<>();

    private final boolean rulesChanged;

    public ClusterChange(Cluster before, Cluster after) {
        this.before = before;
        this.after = after;
        for (Store store : after.stores().all()) {
            Store old = before.stores().get(store.id());
            if (old != null
                    && (old.up() != store.up()
                            || !old.info().labels().equals(store.info().labels()))) {
                changedStores.add(store.id());
            }
        }
        rulesChanged =
                before.rulesEnabled() != after.rulesEnabled()
                        || !before.effectiveRules().all().equals(after.effectiveRules().all())
                        || (after.rulesEnabled()
                                && !before.rules().groups().equals(after.rules().groups()));
    }

    /** Returns whether the change can make the checkers place a peer differently. */
    public boolean affectsPlacement() {
        return rulesChanged || !changedStores.isEmpty();
    }

    /** Returns whether the region may fit its rules differently after the change. */
    boolean mayAffect(Region region) {
        for (Peer peer : region.peers()) {
            if (changedStores.contains(peer.storeId())) {
                return true;
            }
        }
        return rulesChanged;
    }

    /** Returns whether two fits have equivalent rules, and the same isolation under each. */
    static boolean sameRules(RegionFit one, RegionFit other) {
        if (one.rules().size() != other.rules().size()) {
            return false;
        }
        for (int i = 0; i < one.rules().size(); i++) {
            RegionFit.RuleFit a = one.rules().get(i);
            RegionFit.RuleFit b = other.rules().get(i);
            if (!RegionNeeds.samePlacement(a.rule(), b.rule())
                    || Double.compare(a.isolation(), b.isolation()) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the change takes the store out of service. */
    boolean drains(long storeId) {
        return changedStores.contains(storeId)
                && before.stores().get(storeId).up()
                && !after.stores().get(storeId).up();
    }

    /** Returns whether the operator adds a peer on a store that the change has made suitable. */
    boolean enables(Region region, Operator operator) {
        for (Step step : operator.steps()) {
            if (step instanceof AddLearner add && changedStores.contains(add.peer().storeId())) {
                Store old = before.stores().get(add.peer().storeId());
                Store now = after.stores().get(old.id());
                if (!old.up()
                        || Replicas.fit(after, region).rules().stream()
                                .anyMatch(served -> differ(served.rule(), old, now))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean differ(Rule rule, Store old, Store now) {
        return rule.allows(old) != rule.allows(now)
                || rule.locationLabels().stream()
                        .anyMatch(key -> !old.info().label(key).equals(now.info().label(key)));
    }

    /** Returns what the change does to dr-auto-sync, and its state if that matters. */
    public List<String> siteWarnings() {
        List<String> warnings = new ArrayList<>(siteProblems(after));
        SiteReplication old = before.replication();
        SiteReplication mode = after.replication();
        if (mode.enabled() == old.enabled() && mode.zones().equals(old.zones())) {
            if (!mode.enabled()) {
                return List.of();
            }
            warnings.removeAll(siteProblems(before));
        }
        if (old.enabled() && !mode.enabled()) {
            warnings.add("without dr-auto-sync, the loss of a site can lose commits");
        } else if (old.degraded() && affectsPlacement()) {
            warnings.add(old.summary());
        }
        return warnings;
    }

    private static List<String> siteProblems(Cluster cluster) {
        return SiteLayout.problems(
                cluster.replication(),
                cluster.stores().all().stream().map(Store::info).toList(),
                cluster.effectiveRules().all());
    }

    /** Returns warnings about location labels that stores lack only after the change. */
    List<String> labelWarnings() {
        Map<String, Set<Long>> old = unlabelled(before);
        List<String> warnings = new ArrayList<>();
        Set<String> present = new TreeSet<>();
        upStores(after).forEach(store -> present.addAll(store.info().labels().keySet()));
        unlabelled(after)
                .forEach((label, stores) -> {
                    if (!old.getOrDefault(label, Set.of()).containsAll(stores)) {
                        warnings.add(labelWarning(label, stores, present));
                    }
                });
        warnings.sort(null);
        return warnings;
    }

    private static String labelWarning(String label, Set<Long> stores, Set<String> present) {
        if (present.stream().anyMatch(label::equalsIgnoreCase)) {
            return "the location label %s is missing on %s; set it with 'pdctl store label'"
                    .formatted(label, Phrases.stores(stores));
        }
        return "no store has the location label %s, so it separates no replicas; %s"
                .formatted(
                        label,
                        present.isEmpty()
                                ? "set it with 'pdctl store label'"
                                : "the stores' labels are: " + String.join(", ", present));
    }

    /** Returns, for each location label of a rule, the rule's stores that lack it. */
    private static Map<String, Set<Long>> unlabelled(Cluster cluster) {
        record Use(List<LabelConstraint> constraints, String label) {}
        Set<Use> uses = new LinkedHashSet<>();
        for (Rule rule : cluster.effectiveRules().all()) {
            rule.locationLabels().forEach(label -> uses.add(new Use(rule.constraints(), label)));
        }
        Map<String, Set<Long>> lacking = new HashMap<>();
        for (Use use : uses) {
            upStores(cluster)
                    .filter(store -> store.info().label(use.label()).isEmpty())
                    .filter(store -> LabelConstraint.allMatch(store.info(), use.constraints()))
                    .forEach(store ->
                            lacking.computeIfAbsent(use.label(), key -> new HashSet<>())
                                    .add(store.id()));
        }
        return lacking;
    }

    private static Stream<Store> upStores(Cluster cluster) {
        return cluster.stores().all().stream().filter(Store::up);
    }
}
