package org.pdtoolkit.net.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts of one name, one for each combination of labels that has occurred.
 *
 * <p>Thread: any; who counts never waits.
 */
public final class Counters {
    private final String[] labels;
    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

    public Counters(String... labels) {
        this.labels = labels.clone();
    }

    /** The count of these labels. A caller that counts often keeps it. */
    public LongAdder of(String... values) {
        return counts.computeIfAbsent(Labels.text(labels, values), text -> new LongAdder());
    }

    void scrape(String name, StringBuilder out) {
        counts.forEach((text, count) -> MetricRegistry.line(out, name, text, count.sum()));
    }
}
