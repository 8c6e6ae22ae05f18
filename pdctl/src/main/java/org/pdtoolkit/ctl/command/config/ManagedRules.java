package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;

/** The placement rules that a settings file may hold, and their JSON form. */
final class ManagedRules {

    private ManagedRules() {}

    /** Reads the groups that no program owns. TiDB's may be huge, and are skipped in the stream. */
    static RuleSet read(PdClient client) {
        List<RuleApi.Bundle> bundles = new ArrayList<>();
        client.read(
                RuleGroups.GET,
                RuleApi.BUNDLES,
                body -> {
                    bundles.clear();
                    RuleApi.forEachBundle(
                            body, id -> RuleOwner.programOf(id).isEmpty(), bundles::add);
                });
        return of(bundles);
    }

    static RuleSet of(List<RuleApi.Bundle> bundles) {
        Map<Rule.Key, Rule> rules = new TreeMap<>();
        Map<String, RuleGroup> groups = new TreeMap<>();
        for (RuleApi.Bundle bundle : bundles) {
            String id = bundle.groupId();
            groups.put(id, new RuleGroup(id, bundle.groupIndex(), bundle.groupOverride()));
            bundle.rules().stream()
                    .map(rule -> rule.input().stored())
                    .forEach(rule -> rules.put(rule.key(), rule));
        }
        rules.putIfAbsent(RuleSet.DEFAULT_RULE, null);
        return RuleSet.defaults(Settings.DEFAULTS).with(rules, groups);
    }

    /** Returns the fields of a rule that are set, without its group and id. Null for no rule. */
    static Map<String, Object> fields(Rule rule) {
        if (rule == null) {
            return null;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("role", rule.role().text());
        fields.put("count", (long) rule.count());
        fields.put("is_witness", rule.witness());
        fields.put("index", rule.index());
        fields.put("override", rule.override());
        fields.put("start_key", rule.span().start().toHex());
        fields.put("end_key", rule.span().end().toHex());
        fields.put(
                "label_constraints", rule.constraints().stream().map(ManagedRules::json).toList());
        fields.put("location_labels", rule.locationLabels());
        fields.put("isolation_level", rule.isolationLevel());
        fields.values().removeAll(List.of(false, 0L, "", List.of()));
        return fields;
    }

    private static Map<String, Object> json(LabelConstraint constraint) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("key", constraint.key());
        fields.put("op", constraint.op().text());
        if (!constraint.values().isEmpty()) {
            fields.put("values", constraint.values());
        }
        return fields;
    }
}
