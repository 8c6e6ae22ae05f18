package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * A region label rule as a client wrote it: anything may be wrong with it. {@link #check} makes a
 * {@link LabelRule} of it.
 *
 * @param type only {@code key-range} exists
 * @param spans start and end keys, hexadecimal
 * @param misfit what the client sent in their place, in PD's words; empty if it sent keys
 */
public record LabelInput(
        String id, long index, List<Label> labels, String type, List<Span> spans, String misfit) {

    /**
     * @param ttl a duration in Go's form; empty: for good
     * @param startAt in the form of {@code date}; empty: now
     */
    public record Label(String key, String value, String ttl, String startAt) {}

    public record Span(String startKey, String endKey) {}

    /**
     * The rule, if there is nothing wrong with it; labels that have run out are gone from it.
     *
     * @param unixMillis now
     * @throws RuleRefused if anything is wrong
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
     * Returns the rule of a stored record: as {@link #check}, but without limits, and with the
     * labels that have expired.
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
            long ttl = GoTime.durationMillis(label.ttl());
            String startAt =
                    label.startAt().isEmpty() ? GoTime.unixDate(unixMillis) : label.startAt();
            long start = label.startAt().isEmpty() ? unixMillis : GoTime.parseUnixDate(startAt);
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
