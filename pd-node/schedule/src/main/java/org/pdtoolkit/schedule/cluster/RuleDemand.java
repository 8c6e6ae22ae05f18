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
 * Sums how much of a key range each kind of placement rule applies to. Thousands of rules may
 * differ only in their ids and keys; they count as one kind, so a store's share is computed once
 * per kind.
 */
final class RuleDemand {
    private RuleDemand() {}

    /**
     * Returns the total amount for each kind, as a rule without id, order and key range.
     *
     * @param amount the size of a key range, or its number of regions
     */
    static Map<Rule, Double> of(RuleSet rules, KeySpan span, ToDoubleFunction<KeySpan> amount) {
        Map<Rule, Double> demand = new LinkedHashMap<>();
        Bytes start = span.start();
        List<Bytes> ends = new ArrayList<>(rules.splitKeys(span));
        ends.add(span.end());
        for (Bytes end : ends) {
            KeySpan segment = new KeySpan(start, end);
            double size = amount.applyAsDouble(segment);
            if (size > 0) {
                rules.of(segment).forEach(rule -> demand.merge(kind(rule), size, Double::sum));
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
