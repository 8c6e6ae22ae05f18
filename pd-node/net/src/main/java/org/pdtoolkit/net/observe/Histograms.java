package org.pdtoolkit.net.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Histograms of one name, one for each combination of labels that has occurred.
 *
 * <p>Thread: any.
 */
public final class Histograms {
    private final Supplier<Histogram> empty;
    private final String[] labels;
    private final Map<String, Histogram> histograms = new ConcurrentHashMap<>();

    /**
     * @param empty makes each of them
     */
    public Histograms(Supplier<Histogram> empty, String... labels) {
        this.empty = empty;
        this.labels = labels.clone();
    }

    /** The histogram of these labels. A caller that records often keeps it. */
    public Histogram of(String... values) {
        return histograms.computeIfAbsent(Labels.text(labels, values), text -> empty.get());
    }

    void scrape(String name, StringBuilder out) {
        histograms.forEach((text, histogram) -> histogram.scrape(name, text, out));
    }
}
