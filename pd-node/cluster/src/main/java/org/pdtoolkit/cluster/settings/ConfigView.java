package org.pdtoolkit.cluster.settings;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ConfigTable.Entry;
import org.pdtoolkit.cluster.record.ConfigTable.Group;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.SettingForm;
import org.pdtoolkit.wire.JsonTree;

/**
 * The settings as PD shows them: all of them, whether set or not, in PD's order. Values are in the
 * form of {@link JsonTree}.
 */
public final class ConfigView {
    private static final String KEYS = "max-merge-region-keys";

    /** So many keys count as a MiB where the setting for keys is 0. */
    private static final long KEYS_PER_MIB = 10_000;

    private ConfigView() {}

    /** The section {@code schedule}, with what an unset number of keys stands for. */
    public static Map<String, Object> schedule(ConfigDocument config) {
        Map<String, Object> shown = section(config, "schedule");
        if (shown.get(KEYS).equals(0L)) {
            shown.put(KEYS, (Long) shown.get("max-merge-region-size") * KEYS_PER_MIB);
        }
        return shown;
    }

    /**
     * @param name of a section of {@link ConfigTable}
     */
    public static Map<String, Object> section(ConfigDocument config, String name) {
        return shown(ConfigTable.section(name), config);
    }

    /**
     * A setting that is a duration.
     *
     * @param name within the section
     */
    public static long millis(ConfigDocument config, String section, String name) {
        return SettingForm.millis((String) config.value(ConfigTable.row(section + "." + name)));
    }

    private static Map<String, Object> shown(Group group, ConfigDocument config) {
        Map<String, Object> shown = new LinkedHashMap<>();
        for (Map.Entry<String, Entry> entry : group.entries().entrySet()) {
            if (entry.getValue() instanceof Group part) {
                shown.put(entry.getKey(), shown(part, config));
            } else if (entry.getValue() instanceof Row row) {
                Object value = config.value(row);
                if (!row.shownIfSet() || !value.equals(row.standard())) {
                    shown.put(entry.getKey(), value);
                }
            }
        }
        return shown;
    }

    /** Stores with certain labels that are treated in a certain way, by the name of that way. */
    public static Map<String, Object> labelProperties(ConfigDocument config) {
        Map<String, Object> shown = new TreeMap<>();
        if (config.get("label-property") instanceof Map<?, ?> properties) {
            for (Object type : properties.keySet()) {
                shown.put((String) type, config.get("label-property", (String) type));
            }
        }
        return shown;
    }
}
