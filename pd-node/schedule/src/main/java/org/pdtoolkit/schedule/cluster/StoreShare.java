package org.pdtoolkit.schedule.cluster;

import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;

/**
 * Computes how much data a store would hold if data were evenly distributed under the placement
 * rules.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class StoreShare {
    /** How long the sizes of key ranges are cached. Computing them reads many regions. */
    private static final long SIZES_MILLIS = 60_000;

    private final Cluster cluster;
    private Map<Rule, Double> demandMib = Map.of();
    private RuleSet demandRules;
    private long demandFrom;

    /**
     * Each store's share of the replicas under each placement rule. Computed once per tick and
     * reused for all stores.
     */
    private StoreWeights.ByRule weights;

    private long weighedAt;

    StoreShare(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the store's expected data size in MiB. */
    double of(Store store) {
        if (weights == null || weighedAt != cluster.now()) {
            weights =
                    new StoreWeights.ByRule(
                            cluster, cluster.stores().all().stream().filter(Store::up).toList());
            weighedAt = cluster.now();
        }

        double share = 0;
        for (Map.Entry<Rule, Double> kind : demandMib().entrySet()) {
            if (kind.getKey().allows(store)) {
                share += kind.getValue() * weights.of(kind.getKey()).replicas(store);
            }
        }
        return share;
    }

    private Map<Rule, Double> demandMib() {
        RuleSet rules = cluster.effectiveRules();
        if (!rules.splits(KeySpan.ALL)) {
            return RuleDemand.of(rules, KeySpan.ALL, all -> cluster.regions().sizeMib());
        }
        if (rules != demandRules || cluster.now() - demandFrom > SIZES_MILLIS) {
            demandMib = RuleDemand.of(rules, KeySpan.ALL, this::sizeMib);
            demandRules = rules;
            demandFrom = cluster.now();
        }
        return demandMib;
    }

    private double sizeMib(KeySpan span) {
        return (double) cluster.regions().estimatedSizeMib(span);
    }
}
