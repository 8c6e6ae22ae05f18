package org.pdtoolkit.server.pd.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.cluster.ConfigDocument;
import org.pdtoolkit.server.pd.settings.ConfigTable.Entry;
import org.pdtoolkit.server.pd.settings.ConfigTable.Group;
import org.pdtoolkit.server.pd.settings.ConfigTable.Row;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Puts what a client sent into the settings. Nothing is checked here but the form of each value;
 * for the rest see {@link ConfigChecks}.
 */
public final class ConfigEdit {
    private ConfigEdit() {}

    /**
     * Changes a part of a section; names that PD does not have are passed over.
     *
     * @throws BadValue a value has another form
     */
    public static ConfigDocument merge(ConfigDocument config, String section, Map<?, ?> values) {
        return merge(config, ConfigTable.section(section), values, List.of(section));
    }

    /**
     * Changes one setting.
     *
     * @param path from the section on
     * @throws Refusal there is no such setting
     * @throws BadValue the value has another form
     */
    static ConfigDocument set(ConfigDocument config, List<String> path, Object value) {
        Group group = ConfigTable.section(path.get(0));
        for (String name : path.subList(1, path.size() - 1)) {
            Entry entry = group.entries().get(name);
            if (!(entry instanceof Group inner)) {
                throw new Refusal(ConfigErrors.ITEM_UNKNOWN, String.join(".", path));
            }
            group = inner;
        }
        String last = path.get(path.size() - 1);
        ConfigDocument after =
                merge(
                        config,
                        group,
                        Collections.singletonMap(last, value),
                        path.subList(0, path.size() - 1));
        // PD looks for the name only after a change that changed nothing.
        if (after == config && !group.entries().containsKey(last)) {
            throw new Refusal(ConfigErrors.ITEM_UNKNOWN, last);
        }
        return after;
    }

    /** As Go's decoder finds it: as it is written, or else in any case. */
    private static String known(Group group, String name) {
        return group.entries().containsKey(name)
                ? name
                : group.entries().keySet().stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .orElse(name);
    }

    private static ConfigDocument merge(
            ConfigDocument from, Group group, Map<?, ?> values, List<String> path) {
        ConfigDocument config = from;
        for (Map.Entry<?, ?> given : values.entrySet()) {
            String name = known(group, (String) given.getKey());
            Entry entry = group.entries().get(name);
            List<String> inner = new ArrayList<>(path);
            inner.add(name);
            Object value = given.getValue();
            if (entry instanceof Row row) {
                Object old = ConfigView.value(row, config, inner);
                Object read = row.form().read(value, row.field(), old);
                if (!same(old, read)) {
                    config = config.with(read, inner.toArray(String[]::new));
                }
            } else if (entry instanceof Group part && value != null) {
                if (!(value instanceof Map<?, ?> fields)) {
                    throw new BadValue(
                            "json: cannot unmarshal "
                                    + ValueForm.kind(value)
                                    + " into Go struct field "
                                    + part.field(),
                            true);
                }
                config = merge(config, part, fields, inner);
            }
        }
        return config;
    }

    /**
     * A switch, which PD takes as a text.
     *
     * @throws BadValue it is something else
     */
    public static boolean flag(Object json) {
        return ValueForm.SWITCH.read(json, "", "false").equals("true");
    }

    /** A number is the same however it was written. */
    private static boolean same(Object old, Object read) {
        return old instanceof Number one && read instanceof Number other
                ? one.doubleValue() == other.doubleValue()
                : Objects.equals(old, read);
    }

    /** Whether any setting of a section is another one now. */
    static boolean changed(ConfigDocument before, ConfigDocument after, String... path) {
        return !Objects.equals(before.get(path), after.get(path));
    }
}
