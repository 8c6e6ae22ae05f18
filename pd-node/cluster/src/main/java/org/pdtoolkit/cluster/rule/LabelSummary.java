package org.pdtoolkit.cluster.rule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelPurpose;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.units.Secrets;

/** Describes a change of the region label rules. The renewal of a TTL is no change. */
final class LabelSummary {
    private LabelSummary() {}

    /** Describes the deletion and setting of rules, given the rules before them. */
    static ChangeSummary of(
            RegionLabels before, List<String> deleted, List<LabelRule> set, long unixMillis) {
        Map<String, LabelRule> edits = new LinkedHashMap<>();
        deleted.forEach(id -> edits.put(id, null));
        set.forEach(rule -> edits.put(rule.id(), rule));
        List<String> clauses = new ArrayList<>();
        List<KeySpan> spans = new ArrayList<>();
        edits.forEach((id, now) -> {
            LabelRule old =
                    Optional.ofNullable(before.get(id))
                            .flatMap(rule -> rule.at(unixMillis))
                            .orElse(null);
            if (!content(old).equals(content(now))) {
                clauses.add(now == null ? removal(old) : setting(now, old == null));
                Stream.of(old, now)
                        .filter(Objects::nonNull)
                        .forEach(rule -> spans.addAll(rule.spans()));
            }
        });
        return ChangeSummary.of(clauses, spans);
    }

    private static List<Object> content(LabelRule rule) {
        return rule == null
                ? List.of()
                : List.of(
                        rule.index(),
                        rule.spans(),
                        rule.labels().stream()
                                .map(label -> List.of(label.key(), label.value(), label.ttl()))
                                .toList());
    }

    private static String removal(LabelRule rule) {
        if (LabelPurpose.isIngestPause(rule)) {
            return "resumed scheduling of "
                    + LabelPurpose.tables(rule.spans())
                    + " after "
                    + LabelPurpose.job(rule);
        }
        return LabelPurpose.attributesOf(rule.id())
                .map(table -> "removed the attributes of " + table)
                .orElse("deleted label rule " + rule.id());
    }

    private static String setting(LabelRule rule, boolean added) {
        String tables = LabelPurpose.tables(rule.spans());
        if (LabelPurpose.isIngestPause(rule)) {
            return "paused scheduling of " + tables + " for " + LabelPurpose.job(rule);
        }
        Optional<String> table = LabelPurpose.attributesOf(rule.id());
        // TiDB repeats the names of the rule's id as labels.
        String labels =
                rule.labels().stream()
                        .filter(label ->
                                table.isEmpty()
                                        || !label.key().matches("keyspace|db|table|partition"))
                        .map(label ->
                                label.key()
                                        + "="
                                        + (Secrets.isSecretName(label.key())
                                                ? Secrets.HIDDEN
                                                : Secrets.hideInValue(label.value()))
                                        + (label.ttl().isEmpty()
                                                ? ""
                                                : " (TTL " + label.ttl() + ")"))
                        .collect(Collectors.joining(", "));
        return table.map(name -> "set the attributes of " + name)
                        .orElse(
                                (added ? "added" : "changed")
                                        + " label rule "
                                        + rule.id()
                                        + " for "
                                        + tables)
                + ": "
                + labels;
    }
}
