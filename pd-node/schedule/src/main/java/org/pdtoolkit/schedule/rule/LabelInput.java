package org.pdtoolkit.schedule.rule;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.units.GoDuration;

/**
 * An unvalidated region label rule from a client. {@link #check} converts it to a {@link
 * LabelRule}.
 *
 * @param type must be {@code key-range}
 * @param spans the start and end keys, in hexadecimal
 * @param misfit PD's error message if the client sent something other than key ranges; otherwise
 *     empty
 */
public record LabelInput(
        String id, long index, List<Label> labels, String type, List<Span> spans, String misfit) {

    /**
     * An unvalidated label.
     *
     * @param ttl a Go duration; empty if the label never expires
     * @param startAt the start of the TTL, in the format of the Unix {@code date} command; empty
     *     for the current time
     */
    public record Label(String key, String value, String ttl, String startAt) {}

    public record Span(String startKey, String endKey) {}

    /**
     * Validates the input and returns the rule, without labels that have already expired.
     *
     * @param unixMillis the current time
     * @throws RuleRefused if the input is invalid
     */
    public LabelRule check(long unixMillis) {
        RuleRefused.Kind kind = RuleRefused.Kind.LABEL_CONTENT;
        RuleLimits.checkName(kind, "the rule id", id);
        RuleLimits.check(kind, "the number of labels", labels.size(), RuleLimits.LABELS_MAX);
        for (Label label : labels) {
            RuleLimits.checkName(kind, "a label key", label.key());
            RuleLimits.checkName(kind, "a label value", label.value());
        }
        return parse(unixMillis, unixMillis);
    }

    /**
     * Parses a stored record. Unlike {@link #check}, this applies no limits and keeps expired
     * labels.
     *
     * @throws RuleRefused if the record is invalid
     */
    public LabelRule stored(long unixMillis) {
        return parse(unixMillis, Long.MIN_VALUE);
    }

    private LabelRule parse(long unixMillis, long expiredUntilMillis) {
        refuseIf(id.isEmpty(), "empty rule id");
        refuseIf(labels.isEmpty(), "no region labels");
        List<LabelRule.Label> checked = new ArrayList<>();
        for (Label label : labels) {
            refuseIf(label.key().isEmpty(), "empty region label key");
            refuseIf(label.value().isEmpty(), "empty region label value");
            LabelRule.Label timed = timed(label, unixMillis);
            if (timed.expiresMillis() > expiredUntilMillis) {
                checked.add(timed);
            }
        }
        refuseIf(checked.isEmpty(), "region label with expired ttl");
        refuseIf(!type.equals("key-range"), "invalid rule type: " + type);
        refuseIf(!misfit.isEmpty(), misfit);
        refuseIf(spans.isEmpty(), "no key ranges");
        List<KeySpan> ranges = new ArrayList<>();
        for (Span span : spans) {
            ranges.add(
                    RuleInput.span(span.startKey(), span.endKey(), RuleRefused.Kind.LABEL_CONTENT));
        }
        return new LabelRule(RuleLimits.wellFormed(id), index, checked, ranges);
    }

    private static LabelRule.Label timed(Label label, long unixMillis) {
        if (label.ttl().isEmpty()) {
            return LabelRule.Label.of(label.key(), label.value());
        }
        try {
            long ttl = GoDuration.parseMillis(label.ttl());
            String startAt =
                    label.startAt().isEmpty() ? GoTime.unixDate(unixMillis) : label.startAt();
            long start =
                    label.startAt().isEmpty()
                            ? unixMillis
                            : GoTime.parseUnixDate(startAt, ZoneId.systemDefault());
            return new LabelRule.Label(
                    label.key(), label.value(), label.ttl(), startAt, start + ttl);
        } catch (IllegalArgumentException e) {
            throw refused("region label with invalid ttl info " + e.getMessage());
        }
    }

    private static void refuseIf(boolean wrong, String detail) {
        if (wrong) {
            throw refused(detail);
        }
    }

    private static RuleRefused refused(String detail) {
        return new RuleRefused(RuleRefused.Kind.LABEL_CONTENT, detail);
    }
}
