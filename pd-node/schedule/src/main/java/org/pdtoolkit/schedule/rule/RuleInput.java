package org.pdtoolkit.schedule.rule;

import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * An unvalidated placement rule from a client. {@link #check} converts it to a {@link Rule}.
 *
 * @param startKey the start key in hexadecimal
 * @param endKey the end key in hexadecimal
 */
public record RuleInput(
        String groupId,
        String id,
        long index,
        boolean override,
        String startKey,
        String endKey,
        String role,
        boolean witness,
        long count,
        List<Constraint> constraints,
        List<String> locationLabels,
        String isolationLevel,
        long version,
        long createdSeconds) {

    /** An unvalidated {@link LabelConstraint}. */
    public record Constraint(String key, String op, List<String> values) {
        public Constraint {
            values = List.copyOf(values);
        }
    }

    public RuleInput {
        constraints = List.copyOf(constraints);
        locationLabels = List.copyOf(locationLabels);
    }

    /**
     * Validates the input, independently of other rules, and returns the rule. The checks run in
     * the same order as in PD's {@code RuleManager.AdjustRule}.
     *
     * @param bundle the group id of the bundle that contained the rule; empty for a single rule
     * @throws RuleRefused if the input is invalid
     */
    public Rule check(String bundle, Settings settings, StoreTable stores) {
        KeySpan span = span(startKey, endKey, RuleRefused.Kind.CONTENT);
        checkEncoding("start", span.start(), settings);
        checkEncoding("end", span.end(), settings);
        Rule rule = parse(span, bundle);
        refuseIf(
                witness && count > settings.count(Setting.MAX_REPLICAS) / 2,
                "define too many witness by count " + count);
        checkLimits(rule);
        refuseIf(
                !stores.all().isEmpty() && stores.all().stream().noneMatch(rule::allows),
                "rule '"
                        + id
                        + "' from rule group '"
                        + rule.groupId()
                        + "' can not match any store");
        return rule;
    }

    /**
     * Parses a stored record. Unlike {@link #check}, this applies no limits and skips the checks
     * that depend on settings and stores, which may have changed since.
     *
     * @throws RuleRefused if the record is invalid
     */
    public Rule stored() {
        return parse(span(startKey, endKey, RuleRefused.Kind.CONTENT), "");
    }

    private Rule parse(KeySpan span, String bundle) {
        String group = groupId.isEmpty() ? bundle : groupId;
        refuseIf(
                !bundle.isEmpty() && !group.equals(bundle),
                "rule group " + groupId + " does not match group ID " + bundle);
        refuseIf(group.isEmpty(), "group ID should not be empty");
        refuseIf(id.isEmpty(), "ID should not be empty");
        Rule.Role checkedRole =
                Rule.Role.of(role).orElseThrow(() -> refused("invalid role " + role));
        refuseIf(count <= 0 || count > Integer.MAX_VALUE, "invalid count " + count);
        refuseIf(
                checkedRole == Rule.Role.LEADER && count > 1,
                "define multiple leaders by count " + count);
        return new Rule(
                RuleLimits.wellFormed(group),
                RuleLimits.wellFormed(id),
                index,
                override,
                span,
                checkedRole,
                witness,
                (int) count,
                constraints.stream().map(this::checked).toList(),
                locationLabels,
                isolationLevel,
                version,
                createdSeconds);
    }

    private void checkLimits(Rule rule) {
        RuleRefused.Kind kind = RuleRefused.Kind.CONTENT;
        RuleLimits.checkName(kind, "group_id", groupId);
        RuleLimits.checkName(kind, "id", id);
        RuleLimits.checkName(kind, "isolation_level", isolationLevel);
        RuleLimits.checkKeys(kind, rule.span());
        RuleLimits.check(kind, "count", count, RuleLimits.COUNT_MAX);
        int max = RuleLimits.LABELS_MAX;
        RuleLimits.check(kind, "the number of location_labels", locationLabels.size(), max);
        RuleLimits.check(kind, "the number of label_constraints", constraints.size(), max);
        locationLabels.forEach(label -> RuleLimits.checkName(kind, "a location label", label));
        long values = 0;
        for (Constraint constraint : constraints) {
            RuleLimits.checkName(kind, "a constraint's key", constraint.key());
            constraint.values().forEach(v -> RuleLimits.checkName(kind, "a constraint's value", v));
            values += constraint.values().size();
        }
        RuleLimits.check(kind, "the number of constraint values", values, RuleLimits.VALUES_MAX);
    }

    private LabelConstraint checked(Constraint constraint) {
        LabelConstraint.Op op =
                LabelConstraint.Op.of(constraint.op())
                        .orElseThrow(() -> refused("invalid op " + constraint.op()));
        refuseIf(
                witness
                        && constraint.key().equals("engine")
                        && constraint.values().contains("tiflash"),
                "witness can't combine with tiflash");
        return new LabelConstraint(constraint.key(), op, constraint.values());
    }

    /**
     * Parses a key range from hexadecimal keys.
     *
     * @param kind the error to report if the end key is not greater than the start key
     */
    static KeySpan span(String startKey, String endKey, RuleRefused.Kind kind) {
        KeySpan span = new KeySpan(hex(startKey), hex(endKey));
        if (!span.end().isEmpty() && span.end().compareTo(span.start()) <= 0) {
            throw new RuleRefused(kind, "endKey should be greater than startKey");
        }
        return span;
    }

    private static Bytes hex(String text) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(text));
        } catch (IllegalArgumentException e) {
            throw new RuleRefused(RuleRefused.Kind.HEX, text);
        }
    }

    private static void checkEncoding(String which, Bytes key, Settings settings) {
        String keyType = settings.text(Setting.KEY_TYPE);
        if (key.isEmpty() || !(keyType.equals("table") || keyType.equals("txn"))) {
            return;
        }
        try {
            EncodedKey.decode(key);
        } catch (IllegalArgumentException e) {
            String mode = " key should be encoded in " + keyType + " mode: ";
            throw refused(which + mode + e.getMessage());
        }
    }

    private static void refuseIf(boolean wrong, String detail) {
        if (wrong) {
            throw refused(detail);
        }
    }

    private static RuleRefused refused(String detail) {
        return new RuleRefused(RuleRefused.Kind.CONTENT, detail);
    }
}
