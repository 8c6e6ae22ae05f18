package org.pdtoolkit.schedule.rule;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Puts labels on all regions in some key ranges.
 *
 * @param index where rules disagree on a label, the highest wins
 */
public record LabelRule(String id, long index, List<Label> labels, List<KeySpan> spans) {

    /**
     * @param ttl how long it holds, as it was written; empty: for good
     * @param startAt when that time began, as it is written; empty without {@code ttl}
     * @param expiresMillis unix time, or {@link #NEVER}
     */
    public record Label(String key, String value, String ttl, String startAt, long expiresMillis) {
        public static final long NEVER = Long.MAX_VALUE;

        public static Label of(String key, String value) {
            return new Label(key, value, "", "", NEVER);
        }
    }

    public LabelRule {
        Objects.requireNonNull(id, "id");
        labels = List.copyOf(labels);
        spans = List.copyOf(spans);
    }

    public static LabelRule of(String id, String key, String value, KeySpan... spans) {
        return new LabelRule(id, 0, List.of(Label.of(key, value)), List.of(spans));
    }

    /** Returns the value of a label; empty if the rule does not have it. */
    String value(String key) {
        for (Label label : labels) {
            if (label.key.equals(key)) {
                return label.value;
            }
        }
        return "";
    }

    long nextExpiryMillis() {
        long next = Label.NEVER;
        for (Label label : labels) {
            next = Math.min(next, label.expiresMillis);
        }
        return next;
    }

    /** Returns the rule without the labels that have expired; empty if all have. */
    public Optional<LabelRule> at(long unixMillis) {
        List<Label> left = labels.stream().filter(one -> one.expiresMillis >= unixMillis).toList();
        return left.isEmpty()
                ? Optional.empty()
                : Optional.of(new LabelRule(id, index, left, spans));
    }
}
