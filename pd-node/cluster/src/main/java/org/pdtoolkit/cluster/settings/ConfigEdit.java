package org.pdtoolkit.cluster.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ConfigTable.Entry;
import org.pdtoolkit.cluster.record.ConfigTable.Group;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.cluster.record.ValueForm;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Applies the values of a request to the settings. Each value is checked for its type and range;
 * for rules across settings see {@link ConfigChecks}.
 */
public final class ConfigEdit {
    private ConfigEdit() {}

    /**
     * Applies a JSON object to a section. Unknown names are ignored, as in PD.
     *
     * @throws InvalidSettingException if a value has the wrong JSON type
     */
    static ConfigDocument merge(ConfigDocument config, String section, Map<?, ?> values) {
        return merge(config, ConfigTable.section(section), values);
    }

    /**
     * Sets one setting by its path.
     *
     * @param path the segments of the setting's name, starting with the section
     * @throws ApiException if there is no such setting
     * @throws InvalidSettingException if the value has the wrong JSON type
     */
    static ConfigDocument set(ConfigDocument config, List<String> path, Object value) {
        Group group = ConfigTable.section(path.get(0));
        for (String name : path.subList(1, path.size() - 1)) {
            Entry entry = group.entries().get(name);
            if (!(entry instanceof Group inner)) {
                throw new ApiException(ConfigErrors.ITEM_UNKNOWN, String.join(".", path));
            }
            group = inner;
        }
        String last = path.getLast();
        ConfigDocument after = merge(config, group, Collections.singletonMap(last, value));
        // As in PD, report an unknown name only if the request changed nothing.
        if (after == config && !group.entries().containsKey(last)) {
            throw new ApiException(ConfigErrors.ITEM_UNKNOWN, last);
        }
        return after;
    }

    /** Resolves a name like Go's JSON decoder: by exact match first, then ignoring case. */
    private static String known(Group group, String name) {
        return group.entries().containsKey(name)
                ? name
                : group.entries().keySet().stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .orElse(name);
    }

    /**
     * Sets one setting from its JSON form.
     *
     * @return the same document if nothing changes
     */
    public static ConfigDocument set(ConfigDocument config, Row<?> row, Object json) {
        Object old = config.json(row);
        Object read = row.type().form().read(json, row.field(), old);
        boolean corrects = json != null && config.needsCorrection(row);
        return same(old, read) && !corrects ? config : config.withJson(row, read);
    }

    private static ConfigDocument merge(ConfigDocument from, Group group, Map<?, ?> values) {
        ConfigDocument config = from;
        for (Map.Entry<?, ?> given : values.entrySet()) {
            Entry entry = group.entries().get(known(group, (String) given.getKey()));
            Object value = given.getValue();
            if (entry instanceof Row<?> row) {
                config = set(config, row, value);
            } else if (entry instanceof Group part && value != null) {
                if (!(value instanceof Map<?, ?> fields)) {
                    throw new InvalidSettingException(
                            "json: cannot unmarshal "
                                    + ValueForm.kind(value)
                                    + " into Go struct field "
                                    + part.field(),
                            true);
                }
                config = merge(config, part, fields);
            }
        }
        return config;
    }

    /**
     * Parses a boolean that PD expects as a JSON string.
     *
     * @throws InvalidSettingException if the value is not {@code "true"} or {@code "false"}
     */
    public static boolean flag(Object json) {
        return ValueForm.SWITCH.read(json, "", "false").equals("true");
    }

    /** Compares two JSON values. Numbers are compared by value, so 1 equals 1.0. */
    public static boolean same(Object old, Object read) {
        if (old instanceof Long && read instanceof Long) {
            return old.equals(read);
        }
        return old instanceof Number one && read instanceof Number other
                ? one.doubleValue() == other.doubleValue()
                : Objects.equals(old, read);
    }

    /**
     * Adds a label to a label property, or removes it.
     *
     * @throws ApiException if a label is added to an unknown property, or is malformed
     */
    static ConfigDocument labelProperty(
            ConfigDocument config, String type, String key, String value, boolean add) {
        Row<List<String>> row = ServerRows.REJECT_LEADER_LABELS;
        boolean known = type.equals(row.name());
        if (add && !known) {
            throw new ApiException(
                    ConfigErrors.OUT_OF_RANGE, "type", ValueRange.shown(type), row.name());
        }
        Map<String, Object> label = new LinkedHashMap<>();
        label.put("key", key);
        label.put("value", value);
        Map<String, Object> properties = ConfigView.labelProperties(config);
        List<Object> labels =
                new ArrayList<>(
                        properties.get(type) instanceof List<?> stored ? stored : List.of());
        if (!add) {
            labels.remove(label);
        } else if (!labels.contains(label)) {
            labels.add(label);
        }
        if (known) {
            return config.withJson(row, labels.isEmpty() ? null : labels);
        }
        // The property type is unknown. Earlier releases accepted any type, so still allow deleting
        // the labels that they stored.
        properties.compute(type, (name, old) -> labels.isEmpty() ? null : labels);
        return config.withSection(ConfigView.LABEL_PROPERTY, properties);
    }
}
