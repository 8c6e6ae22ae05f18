package org.pdtoolkit.schedule.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * Computes how many peers of a key range a store would hold if they were evenly distributed under
 * the placement rules. An instance caches each range's rules and regions, so it is valid for only
 * one scheduler run.
 */
public final class PeerShare {
    private final Cluster cluster;
    private final StoreWeights.ByRule weights;
    private final Part part;
    private final Map<KeySpan, Map<Rule, Double>> demands = new HashMap<>();

    /**
     * Creates a calculator for one scheduler run.
     *
     * @param stores the stores among which the peers are distributed
     * @param part the peers to count: {@code LEADER} for leaders, {@code LEARNER} for learners, or
     *     {@code FOLLOWER} for all peers regardless of role
     */
    public PeerShare(Cluster cluster, List<Store> stores, Part part) {
        this.cluster = cluster;
        this.weights = new StoreWeights.ByRule(cluster, stores);
        this.part = part;
    }

    public double of(Store store, KeySpan span) {
        if (!cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            return cluster.regions().count(span) * perRegion(store, weights.withoutRules());
        }
        Map<Rule, Double> regions =
                demands.computeIfAbsent(
                        span,
                        keys -> RuleDemand.of(cluster.rules(), keys, cluster.regions()::count));
        double share = 0;
        for (Map.Entry<Rule, Double> kind : regions.entrySet()) {
            Rule rule = kind.getKey();
            if (counts(rule) && rule.allows(store)) {
                share += kind.getValue() * perRegion(store, weights.of(rule));
            }
        }
        return share;
    }

    private boolean counts(Rule rule) {
        return switch (part) {
            case LEADER -> rule.role().mayLead();
            case LEARNER -> rule.role() == Rule.Role.LEARNER;
            default -> true;
        };
    }

    private double perRegion(Store store, StoreWeights among) {
        return part == Part.LEADER ? 1.0 / among.size() : among.replicas(store);
    }
}
