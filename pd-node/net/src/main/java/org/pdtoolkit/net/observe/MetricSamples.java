package org.pdtoolkit.net.observe;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A snapshot of samples for one or more metrics whose label sets change over time, such as
 * per-store gauges.
 *
 * <p>One thread fills the snapshot. Any thread may read it afterwards.
 */
public final class MetricSamples {
    public static final MetricSamples NONE = new MetricSamples();

    private final Map<String, Map<String, Double>> byName = new LinkedHashMap<>();

    /** Adds a sample, replacing an earlier one with the same name and labels. */
    public void put(String name, Map<String, String> labels, double value) {
        byName.computeIfAbsent(name, key -> new LinkedHashMap<>()).put(Labels.text(labels), value);
    }

    void scrape(String name, StringBuilder out) {
        byName.getOrDefault(name, Map.of())
                .forEach((text, value) -> MetricRegistry.line(out, name, text, value));
    }
}
