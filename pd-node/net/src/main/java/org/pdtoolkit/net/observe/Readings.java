package org.pdtoolkit.net.observe;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Figures that go up and down, all read at one time: their labels come and go with what they are
 * about. The names are those of one or more metrics.
 *
 * <p>Thread: filled by one, then safe as long as no thread changes it.
 */
public final class Readings {
    public static final Readings NONE = new Readings();

    private final Map<String, Map<String, Double>> byName = new LinkedHashMap<>();

    /** Adds a figure; the last one of the same labels counts. */
    public void put(String name, Map<String, String> labels, double value) {
        byName.computeIfAbsent(name, key -> new LinkedHashMap<>()).put(Labels.text(labels), value);
    }

    void scrape(String name, StringBuilder out) {
        byName.getOrDefault(name, Map.of())
                .forEach((text, value) -> MetricRegistry.line(out, name, text, value));
    }
}
