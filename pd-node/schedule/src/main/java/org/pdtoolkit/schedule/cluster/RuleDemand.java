package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;

/**
 * Groups placement rules by role, count, constraints and location labels, and sums how much data
 * each group of rules applies to. Thousands of rules may differ only in their ids and key ranges,
 * so this lets callers compute a store's expected share once per group instead of once per rule.
 */
final class RuleDemand {
    private RuleDemand() {}

    /**
     * Groups equivalent placement rules, and returns how much data in {@code span} each group
     * applies to. Each map key is a rule that represents its group, with the id, index and key
     * range cleared.
     *
     * @param amount returns the amount of data in a key range, as a size or a region count
     */
    static Map<Rule, Double> of(RuleSet rules, KeySpan span, ToDoubleFunction<KeySpan> amount) {
        Map<Rule, Double> demand = new LinkedHashMap<>();
        together(rules, span, amount)
                .forEach((kinds, size) ->
                        kinds.forEach(kind -> demand.merge(kind, size, Double::sum)));
        return demand;
    }

    /** Like {@link #of}, but for each list of rules that apply to the same keys. */
    static Map<List<Rule>, Double> together(
            RuleSet rules, KeySpan span, ToDoubleFunction<KeySpan> amount) {
        Map<List<Rule>, Double> demand = new LinkedHashMap<>();
        Bytes start = span.start();
        List<Bytes> ends = new ArrayList<>(rules.splitKeys(span));
        ends.add(span.end());
        for (Bytes end : ends) {
            KeySpan segment = new KeySpan(start, end);
            double size = amount.applyAsDouble(segment);
            if (size > 0) {
                demand.merge(
                        rules.of(segment).stream().map(RuleDemand::kind).toList(),
                        size,
                        Double::sum);
            }
            start = end;
        }
        return demand;
    }

    private static Rule kind(Rule rule) {
        return Rule.of("", "", rule.role(), rule.count())
                .withConstraints(rule.constraints().toArray(LabelConstraint[]::new))
                .withReplicas(rule.count(), rule.locationLabels(), "");
    }
}
