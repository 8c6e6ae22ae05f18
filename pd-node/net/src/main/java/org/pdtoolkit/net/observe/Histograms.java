package org.pdtoolkit.net.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * A histogram family: one histogram for each combination of label values seen so far.
 *
 * <p>Thread-safe.
 */
public final class Histograms {
    private final Supplier<Histogram> empty;
    private final String[] labels;
    private final Map<String, Histogram> histograms = new ConcurrentHashMap<>();

    /** Creates a family whose histograms are created on demand by {@code empty}. */
    public Histograms(Supplier<Histogram> empty, String... labels) {
        this.empty = empty;
        this.labels = labels.clone();
    }

    /** Returns the histogram for these label values. Callers on a hot path should cache it. */
    public Histogram of(String... values) {
        return histograms.computeIfAbsent(Labels.text(labels, values), text -> empty.get());
    }

    /** Removes the histogram for these label values, if there is one. */
    public void remove(String... values) {
        histograms.remove(Labels.text(labels, values));
    }

    /** Removes the series whose value for a label is an id that {@code keep} rejects. */
    public void retainIds(String label, LongPredicate keep) {
        histograms.keySet().removeIf(Labels.hasId(label, keep.negate()));
    }

    void scrape(String name, StringBuilder out) {
        histograms.forEach((text, histogram) -> histogram.scrape(name, text, out));
    }
}
