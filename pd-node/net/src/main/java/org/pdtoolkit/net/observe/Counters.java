package org.pdtoolkit.net.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/**
 * A counter family: one counter for each combination of label values seen so far.
 *
 * <p>Thread-safe. Incrementing a counter never blocks.
 */
public final class Counters {
    private final String[] labels;
    private final Map<String, LongAdder> counts;

    public Counters(String... labels) {
        this(new ConcurrentHashMap<>(), labels);
    }

    private Counters(Map<String, LongAdder> counts, String[] labels) {
        this.counts = counts;
        this.labels = labels.clone();
    }

    /** Returns a view that adds series with other label names to this family. */
    public Counters withLabels(String... others) {
        return new Counters(counts, others);
    }

    /** Exports a counter of another family in this one too. */
    public void share(LongAdder count, String... values) {
        counts.put(Labels.text(labels, values), count);
    }

    /** Returns the counter for these label values. Callers on a hot path should cache it. */
    public LongAdder of(String... values) {
        return counts.computeIfAbsent(Labels.text(labels, values), text -> new LongAdder());
    }

    /** Removes the series whose value for a label is an id that {@code keep} rejects. */
    public void retainIds(String label, LongPredicate keep) {
        counts.keySet().removeIf(Labels.hasId(label, keep.negate()));
    }

    void scrape(String name, StringBuilder out) {
        counts.forEach((text, count) -> MetricRegistry.line(out, name, text, count.sum()));
    }
}
