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
 * The settings as PD shows them: all of them, whether set or not, in PD's order. Values are in the
 * form of {@link JsonTree}.
 */
public final class ConfigView {
    static final String LABEL_PROPERTY = "label-property";

    /** So many keys count as a MiB where the setting for keys is 0. */
    private static final long KEYS_PER_MIB = 10_000;

    private ConfigView() {}

    /** The section {@code schedule}, with what an unset number of keys stands for. */
    public static Map<String, Object> schedule(ConfigDocument config) {
        Map<String, Object> shown = section(config, "schedule");
        if (config.get(ScheduleRows.MAX_MERGE_REGION_KEYS) == 0) {
            shown.put(
                    ScheduleRows.MAX_MERGE_REGION_KEYS.name(),
                    config.get(ScheduleRows.MAX_MERGE_REGION_SIZE) * KEYS_PER_MIB);
        }
        return shown;
    }

    /**
     * @param name of a section of {@link ConfigTable}
     */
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

    /** Stores with certain labels that are treated in a certain way, by the name of that way. */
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
