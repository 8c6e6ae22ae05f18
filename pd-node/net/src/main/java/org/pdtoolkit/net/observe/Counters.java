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
    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

    public Counters(String... labels) {
        this.labels = labels.clone();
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
