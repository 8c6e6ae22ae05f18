package org.pdtoolkit.cluster.record;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.wire.JsonTree;

/**
 * All replicated settings, by path and by section, in the order in which PD shows them.
 *
 * <p>Each setting is one {@link Row}, declared as a constant in {@link ScheduleRows}, {@link
 * ReplicationRows}, {@link KeyspaceRows}, {@link ControllerRows} or {@link ServerRows}. Pass the
 * constant to {@link ConfigDocument#get} to read the setting. The API, the configuration file and
 * pd-node.conf(5) pick up a new row without further changes.
 *
 * <p>Source: the configuration structs of PD, {@code pkg/schedule/config/config.go} and {@code
 * server/config/config.go}.
 */
public final class ConfigTable {

    /** The name of each section's Go struct, which appears in PD's decoding errors. */
    private static final Map<String, String> STRUCTS =
            Map.of(
                    "schedule", "ScheduleConfig",
                    "replication", "ReplicationConfig",
                    "pd-server", "PDServerConfig",
                    "replication-mode", "ReplicationModeConfig",
                    "keyspace", "KeyspaceConfig",
                    "micro-service", "MicroserviceConfig",
                    "controller", "ControllerConfig");

    private static final Map<String, Row<?>> BY_PATH = index();
    private static final Map<String, Group> SECTIONS = sections();

    private ConfigTable() {}

    /** A setting, or a group of them. */
    public sealed interface Entry permits Row, Group {}

    /**
     * One replicated setting.
     *
     * @param path the dotted name, starting with the section
     * @param defaultJson the default as a {@link JsonTree} value
     * @param help the description in pd-node.conf(5)
     */
    public record Row<T>(
            String path, SettingType<T> type, ValueRange range, Object defaultJson, String help)
            implements Entry {
        /**
         * Compares the paths, which are unique. The generated method would slow down startup,
         * because the JVM assembles it at run time.
         */
        @Override
        public boolean equals(Object other) {
            return other instanceof Row<?> row && path.equals(row.path);
        }

        @Override
        public int hashCode() {
            return path.hashCode();
        }

        /** Returns the last segment of the path. */
        public String name() {
            return path.substring(path.lastIndexOf('.') + 1);
        }

        /** Returns the segments of the path. */
        public String[] names() {
            return path.split("\\.");
        }

        /** Returns the name that Go's JSON decoder uses for this setting in error messages. */
        public String field() {
            return goField(path);
        }

        /**
         * Returns whether PD omits the setting from its JSON output while the setting has its
         * default value.
         */
        public boolean shownIfSet() {
            return equals(ScheduleRows.HALT_SCHEDULING) || ScheduleRows.DEPRECATED.contains(this);
        }
    }

    public record Group(String field, Map<String, Entry> entries) implements Entry {}

    /** Returns every setting, including those that belong to no section. */
    public static Collection<Row<?>> rows() {
        return Collections.unmodifiableCollection(BY_PATH.values());
    }

    /** Returns the setting with this dotted path, or null. */
    public static Row<?> row(String path) {
        return BY_PATH.get(path);
    }

    /**
     * Returns a section by name.
     *
     * @throws IllegalArgumentException if there is no such section
     */
    public static Group section(String name) {
        Group section = SECTIONS.get(name);
        if (section == null) {
            throw new IllegalArgumentException("unknown configuration section " + name);
        }
        return section;
    }

    public static boolean hasSection(String name) {
        return SECTIONS.containsKey(name);
    }

    /** Returns whether a path within a section names a single setting rather than a group. */
    public static boolean isSetting(String section, List<String> path) {
        Entry entry = section(section);
        for (String name : path) {
            entry = entry instanceof Group group ? group.entries().get(name) : null;
        }
        return entry instanceof Row<?>;
    }

    private static Map<String, Row<?>> index() {
        Map<String, Row<?>> rows = new LinkedHashMap<>();
        Stream.of(
                        ScheduleRows.ROWS,
                        ReplicationRows.ROWS,
                        KeyspaceRows.ROWS,
                        ControllerRows.ROWS,
                        ServerRows.ROWS)
                .flatMap(RowList::stream)
                .forEach(row -> rows.put(row.path(), row));
        return rows;
    }

    private static Map<String, Group> sections() {
        Map<String, Group> sections = new LinkedHashMap<>();
        STRUCTS.forEach((name, struct) -> sections.put(name, group(name)));
        for (Row<?> row : BY_PATH.values()) {
            String[] names = row.names();
            Group group = sections.get(names[0]);
            if (group == null) {
                continue;
            }
            for (int i = 1; i < names.length - 1; i++) {
                Group inner = group(String.join(".", List.of(names).subList(0, i + 1)));
                group = (Group) group.entries().computeIfAbsent(names[i], name -> inner);
            }
            group.entries().put(names[names.length - 1], row);
        }
        return sections;
    }

    private static Group group(String path) {
        return new Group(goField(path), new LinkedHashMap<>());
    }

    private static String goField(String path) {
        String section = path.split("\\.")[0];
        return STRUCTS.getOrDefault(section, section) + path.substring(section.length());
    }
}
