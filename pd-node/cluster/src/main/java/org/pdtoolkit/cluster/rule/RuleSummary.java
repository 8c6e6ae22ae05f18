package org.pdtoolkit.cluster.rule;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelPurpose;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;

/** Describes a change of the placement rules. A new version number alone is no change. */
final class RuleSummary {
    private final RuleSet before;
    private final RuleSet after;
    private final List<String> clauses = new ArrayList<>();
    private final List<KeySpan> spans = new ArrayList<>();

    /** The groups of placement policies that have been described. */
    private final Set<String> policies = new HashSet<>();

    private RuleSummary(RuleSet before, RuleSet after) {
        this.before = before;
        this.after = after;
    }

    /**
     * Compares a result of {@link RuleChange#build} with its origin.
     *
     * @param repairs whether the change may have overwritten or deleted unreadable records
     */
    static ChangeSummary of(RuleSet before, RuleSet after, boolean repairs) {
        RuleSummary summary = new RuleSummary(before, after);
        after.editedRules().forEach(summary::addRule);
        after.editedGroups().forEach(summary::addGroup);
        if (repairs && summary.clauses.isEmpty()) {
            summary.clauses.add("rewrote stored placement rules");
        }
        return ChangeSummary.of(summary.clauses, summary.spans);
    }

    private void addRule(Rule.Key key) {
        Rule old = before.get(key.groupId(), key.id());
        Rule now = after.get(key.groupId(), key.id());
        String differences =
                old == null || now == null
                        ? ""
                        : differences(fields(old), fields(now), !old.span().equals(now.span()));
        if ((old == null) == (now == null) && differences.isEmpty()) {
            return;
        }
        Stream.of(old, now).filter(Objects::nonNull).forEach(rule -> spans.add(rule.span()));
        Optional<RuleOwner> policy = RuleOwner.ofGroup(key.groupId());
        if (policy.isPresent()) {
            if (policies.add(key.groupId())) {
                clauses.add(policy(key.groupId(), policy.get()));
            }
            return;
        }
        String name =
                "placement rule "
                        + key.groupId()
                        + "/"
                        + key.id()
                        + RuleOwner.of(key).map(owner -> " for " + owner.subject()).orElse("");
        if (now == null) {
            clauses.add("deleted " + name);
        } else if (old == null) {
            boolean scoped = RuleOwner.of(key).isEmpty() && !now.span().equals(KeySpan.ALL);
            clauses.add(
                    "added "
                            + name
                            + (scoped ? " for " + LabelPurpose.tables(List.of(now.span())) : "")
                            + ": "
                            + replicas(now));
        } else {
            clauses.add("changed " + name + ": " + differences);
        }
    }

    private String policy(String group, RuleOwner owner) {
        List<Rule> rules = after.ofGroup(group);
        return rules.isEmpty()
                ? "removed " + owner.subject()
                : "set "
                        + owner.subject()
                        + ": "
                        + rules.stream()
                                .map(RuleSummary::replicas)
                                .distinct()
                                .collect(Collectors.joining(", "));
    }

    private void addGroup(String id) {
        RuleGroup old = before.groupOrDefault(id);
        RuleGroup now = after.groupOrDefault(id);
        if (!old.equals(now) && !policies.contains(id)) {
            clauses.add(
                    "changed rule group "
                            + id
                            + ": "
                            + differences(fields(old), fields(now), false));
            after.ofGroup(id).forEach(rule -> spans.add(rule.span()));
        }
    }

    private static String differences(
            Map<String, Object> old, Map<String, Object> now, boolean moved) {
        List<String> found = new ArrayList<>();
        old.forEach((name, value) -> {
            if (!value.equals(now.get(name))) {
                found.add(name + " " + value + " -> " + now.get(name));
            }
        });
        if (moved) {
            found.add("another key range");
        }
        return String.join(", ", found);
    }

    private static Map<String, Object> fields(RuleGroup group) {
        return new TreeMap<>(Map.of("index", group.index(), "override", group.override()));
    }

    private static Map<String, Object> fields(Rule rule) {
        return new TreeMap<>(
                Map.of(
                        "count",
                        rule.count(),
                        "role",
                        rule.role().text(),
                        "is_witness",
                        rule.witness(),
                        "index",
                        rule.index(),
                        "override",
                        rule.override(),
                        "label_constraints",
                        constraints(rule),
                        "location_labels",
                        rule.locationLabels(),
                        "isolation_level",
                        rule.isolationLevel().isEmpty() ? "none" : rule.isolationLevel()));
    }

    private static String replicas(Rule rule) {
        return rule.count()
                + " "
                + rule.role().text()
                + (rule.count() == 1 ? "" : "s")
                + (rule.constraints().isEmpty()
                        ? ""
                        : " on stores with " + String.join(" and ", constraints(rule)));
    }

    private static List<String> constraints(Rule rule) {
        return rule.constraints().stream()
                .map(one ->
                        one.key()
                                + " "
                                + one.op().text()
                                + (one.values().isEmpty() ? "" : " " + one.values()))
                .toList();
    }
}
