package org.pdtoolkit.cluster.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ConfigTable.Entry;
import org.pdtoolkit.cluster.record.ConfigTable.Group;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.wire.JsonTree;

/**
 * Encodes settings as PD shows them: in PD's order, and with defaults for those that are not set.
 * Values are {@link JsonTree} values.
 */
public final class ConfigView {
    static final String LABEL_PROPERTY = "label-property";

    /**
     * Keys per MiB of {@code max-merge-region-size}, used when {@code max-merge-region-keys} is 0.
     */
    private static final long KEYS_PER_MIB = 10_000;

    private ConfigView() {}

    /** Returns the {@code schedule} section, with the effective {@code max-merge-region-keys}. */
    public static Map<String, Object> schedule(ConfigDocument config) {
        Map<String, Object> shown = section(config, "schedule");
        if (config.get(ScheduleRows.MAX_MERGE_REGION_KEYS) == 0) {
            shown.put(
                    ScheduleRows.MAX_MERGE_REGION_KEYS.name(),
                    config.get(ScheduleRows.MAX_MERGE_REGION_SIZE) * KEYS_PER_MIB);
        }
        return shown;
    }

    /** Returns a section of {@link ConfigTable}. */
    public static Map<String, Object> section(ConfigDocument config, String name) {
        return shown(ConfigTable.section(name), config);
    }

    private static Map<String, Object> shown(Group group, ConfigDocument config) {
        Map<String, Object> shown = new LinkedHashMap<>();
        for (Map.Entry<String, Entry> entry : group.entries().entrySet()) {
            if (entry.getValue() instanceof Group part) {
                shown.put(entry.getKey(), shown(part, config));
            } else if (entry.getValue() instanceof Row<?> row) {
                Object value = config.json(row);
                if (!row.shownIfSet() || !value.equals(row.defaultJson())) {
                    shown.put(entry.getKey(), value);
                }
            }
        }
        return shown;
    }

    /** Returns the labels of each label property, such as {@code reject-leader}. */
    public static Map<String, Object> labelProperties(ConfigDocument config) {
        Map<String, Object> shown = new TreeMap<>();
        if (config.section(LABEL_PROPERTY) instanceof Map<?, ?> properties) {
            properties.forEach((type, labels) -> shown.put((String) type, labels));
        }
        Row<List<String>> known = ServerRows.REJECT_LEADER_LABELS;
        shown.computeIfPresent(known.name(), (type, stored) -> config.json(known));
        return shown;
    }
}
