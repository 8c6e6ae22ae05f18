package org.pdtoolkit.schedule.rule;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * A rule that assigns labels to all regions in some key ranges.
 *
 * @param index the priority; the highest index wins if rules set the same label
 */
public record LabelRule(String id, long index, List<Label> labels, List<KeySpan> spans) {

    /**
     * A region label.
     *
     * @param ttl the time to live as the client wrote it; empty if the label never expires
     * @param startAt the start of the TTL, as a formatted time; empty without {@code ttl}
     * @param expiresMillis the Unix time at which the label expires, or {@link #NEVER}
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
    public String value(String key) {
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
