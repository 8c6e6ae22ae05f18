package org.pdtoolkit.config;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the options with which a node runs, for display. */
public final class EffectiveOptions {
    private EffectiveOptions() {}

    /**
     * Returns the value of each option that has one, with secrets masked.
     *
     * @param reloaded the configuration of the latest reload, of which only reloadable options
     *     apply
     */
    public static Map<String, String> of(NodeConfig started, NodeConfig reloaded) {
        Map<String, String> values = new TreeMap<>();
        for (ConfigKey<?> option : ConfigSchema.options()) {
            (option.reloadable() ? reloaded : started)
                    .find(option)
                    .map(EffectiveOptions::text)
                    .map(text -> option.secret() && !text.isEmpty() ? "***" : text)
                    .ifPresent(text -> values.put(option.name(), text));
        }
        return values;
    }

    private static String text(Object value) {
        if (value instanceof Map<?, ?> assignments) {
            return text(assignments.entrySet());
        }
        return value instanceof Collection<?> items
                ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }
}
