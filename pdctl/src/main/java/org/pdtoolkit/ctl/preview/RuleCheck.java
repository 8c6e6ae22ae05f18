package org.pdtoolkit.ctl.preview;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.schedule.query.PlacementCheck;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;

/** Matches regions against their placement rules with the scheduler's code, for any server. */
public final class RuleCheck {
    /** The regions to which a rule applies, and those of them that do not meet it. */
    public record Count(long regions, long unmet) {
        public Count plus(Count other) {
            return new Count(regions + other.regions, unmet + other.unmet);
        }
    }

    private final ClusterModel model;
    private final RuleSet rules;
    private final Map<Rule, Count> counts = new LinkedHashMap<>();

    /** Reads the rules of the key ranges that are wanted. */
    public RuleCheck(PdClient client, StoreLiveness stores, Predicate<KeySpan> wanted) {
        Object config = client.get("get the configuration", ConfigApi.ALL.raw());
        model = new ClusterModel(stores, config, () -> bundles(client, wanted), Map.of());
        rules = model.cluster.effectiveRules();
    }

    /** Returns the cluster's location labels. */
    public List<String> locationLabels() {
        return model.config.replication().locationKeys();
    }

    /** Streams the rule groups, because each table with a policy has one. */
    private static List<RuleApi.Bundle> bundles(PdClient client, Predicate<KeySpan> wanted) {
        List<RuleApi.Bundle> bundles = new ArrayList<>();
        client.read(
                "get the placement rules",
                RuleApi.BUNDLES,
                body -> {
                    bundles.clear();
                    RuleApi.forEachBundle(
                            body,
                            group -> true,
                            bundle -> {
                                if (bundle.rules().stream()
                                        .anyMatch(
                                                one -> wanted.test(one.input().stored().span()))) {
                                    bundles.add(bundle);
                                }
                            });
                });
        return bundles;
    }

    /**
     * Counts a region, and returns why it does not meet its rules, or an empty string.
     *
     * @param keys the part of the region that matters
     */
    public String add(Region region, KeySpan keys) {
        List<Rule> applied = rules.of(region);
        if (applied.isEmpty()) {
            List<Rule> own =
                    rules.of(
                            new KeySpan(
                                    keys.start(), keys.start().concat(Bytes.wrap(new byte[1]))));
            own.forEach(rule -> counts.merge(rule, new Count(1, 1), Count::plus));
            return "must be split at a rule's boundary";
        }
        RegionFit fit = RegionFit.of(model.cluster.stores(), applied, region);
        String problem = fit.orphans().isEmpty() ? "" : "has a peer that no rule needs";
        for (RegionFit.RuleFit one : fit.rules()) {
            boolean met = one.defects() == 0;
            counts.merge(one.rule(), new Count(1, met ? 0 : 1), Count::plus);
            problem =
                    met ? problem : "does not meet " + one.rule().groupId() + "/" + one.rule().id();
        }
        return problem;
    }

    /** Returns the test of {@code region --check misplaced}. */
    public Predicate<Region> misplaced() {
        return new PlacementCheck(model.cluster);
    }

    /** Returns the counts by rule, in the order of first use. */
    public Map<Rule, Count> counts() {
        return counts;
    }
}
