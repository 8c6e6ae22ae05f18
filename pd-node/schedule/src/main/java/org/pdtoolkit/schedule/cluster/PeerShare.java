package org.pdtoolkit.schedule.cluster;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * Computes how many peers of some key ranges a store would hold if they were evenly distributed
 * under the placement rules. An instance caches the ranges' rules and regions, so it is valid for
 * only one scheduler run.
 */
public final class PeerShare {

    private final StoreWeights.ByRule weights;
    private final Part part;
    private final Map<Rule, Double> demand = new LinkedHashMap<>();

    /** Each store's share of the leaders, by store id. */
    private final Map<Long, Double> leaders = new HashMap<>();

    /**
     * Creates a calculator for one scheduler run.
     *
     * @param stores the stores among which the peers are distributed
     * @param part the peers to count: {@code LEADER} for leaders, {@code LEARNER} for learners, or
     *     {@code FOLLOWER} for all peers regardless of role
     */
    public PeerShare(Cluster cluster, List<Store> stores, Part part, List<KeySpan> spans) {

        this.weights = new StoreWeights.ByRule(cluster, stores);
        this.part = part;
        for (KeySpan span : spans) {

            if (part == Part.LEADER) {
                RuleDemand.together(cluster.effectiveRules(), span, cluster.regions()::count)
                        .forEach((rules, count) -> addLeaders(Rule.leading(rules), count, stores));
            } else {
                RuleDemand.of(cluster.effectiveRules(), span, cluster.regions()::count)
                        .forEach((rule, count) -> demand.merge(rule, count, Double::sum));
            }
        }
    }

    /** A region has one leader, however many of its rules may hold it. */
    private void addLeaders(List<Rule> rules, double count, List<Store> stores) {
        List<Store> allowed =
                stores.stream()
                        .filter(store -> rules.stream().anyMatch(rule -> rule.allows(store)))
                        .toList();
        allowed.forEach(store -> leaders.merge(store.id(), count / allowed.size(), Double::sum));
    }

    public double of(Store store) {

        double share = leaders.getOrDefault(store.id(), 0.0);
        for (Map.Entry<Rule, Double> kind : demand.entrySet()) {
            Rule rule = kind.getKey();
            if (counts(rule) && rule.allows(store)) {
                share += kind.getValue() * weights.of(rule).replicas(store);
            }
        }
        return share;
    }

    private boolean counts(Rule rule) {
        return part != Part.LEARNER || rule.role() == Rule.Role.LEARNER;
    }
}
