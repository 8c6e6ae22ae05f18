package org.pdtoolkit.cluster.record;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.wire.JsonTree;

/**
 * All replicated settings in the order in which PD shows them. A row has the path, the JSON type,
 * the {@link ValueRange} and the default as JSON. Settings that scheduling reads take their default
 * from {@link Setting}.
 *
 * <p>Source: the configuration structs of PD, {@code pkg/schedule/config/config.go} and {@code
 * server/config/config.go}.
 */
public final class ConfigTable {
    private static final String ROWS =
            """
            schedule.max-snapshot-count uint64 0..max
            schedule.max-pending-peer-count uint64 0..max
            schedule.max-merge-region-size uint64 0..1e12
            schedule.max-merge-region-keys uint64 0..1e16
            schedule.split-merge-interval time 0s..2000000h
            schedule.switch-witness-interval time 0s..2000000h
            schedule.enable-one-way-merge switch switch
            schedule.enable-cross-table-merge switch switch
            schedule.patrol-region-interval time 1ns..2000000h
            schedule.max-store-down-time time 1ms..2000000h
            schedule.max-store-preparing-time time 0s..2000000h
            schedule.leader-schedule-limit uint64 0..max
            schedule.leader-schedule-policy string count|size
            schedule.region-schedule-limit uint64 0..max
            schedule.witness-schedule-limit uint64 0..max
            schedule.replica-schedule-limit uint64 0..max
            schedule.merge-schedule-limit uint64 0..max
            schedule.hot-region-schedule-limit uint64 0..max
            schedule.affinity-schedule-limit uint64 0..max
            schedule.split-scatter-schedule-limit uint64 0..max
            schedule.hot-region-cache-hits-threshold uint64 0..1e12
            schedule.default-store-limit.add-peer float64 rate
            schedule.default-store-limit.remove-peer float64 rate
            schedule.store-limit limits store-limits {}
            schedule.tolerant-size-ratio float64 0..1e12
            schedule.low-space-ratio float64 0..1
            schedule.high-space-ratio float64 0..1
            schedule.region-score-formula-version string v1|v2
            schedule.scheduler-max-waiting-operator uint64 0..max
            schedule.enable-remove-down-replica switch switch
            schedule.enable-replace-offline-replica switch switch
            schedule.enable-make-up-replica switch switch
            schedule.enable-remove-extra-replica switch switch
            schedule.enable-location-replacement switch switch
            schedule.enable-debug-metrics switch switch
            schedule.enable-joint-consensus switch switch
            schedule.enable-tikv-split-region switch switch
            schedule.enable-heartbeat-breakdown-metrics switch switch
            schedule.enable-heartbeat-concurrent-runner switch switch
            schedule.schedulers-v2 schedulers schedulers
            schedule.hot-regions-write-interval time 0s..2000000h
            schedule.hot-regions-reserved-days uint64 0..1e6
            schedule.max-movable-hot-peer-size int64 0..1e12
            schedule.enable-diagnostic switch switch
            schedule.enable-witness switch switch
            schedule.slow-store-evicting-affected-store-ratio-threshold float64 1e-9..100
            schedule.store-limit-version string v1|v2
            schedule.halt-scheduling switch switch
            schedule.patrol-region-worker-count int 1..8
            schedule.max-affinity-merge-region-size uint64 0..1e12
            schedule.store-balance-rate float64 rate 0
            schedule.disable-raft-learner switch switch "false"
            schedule.disable-remove-down-replica switch switch "false"
            schedule.disable-replace-offline-replica switch switch "false"
            schedule.disable-make-up-replica switch switch "false"
            schedule.disable-remove-extra-replica switch switch "false"
            schedule.disable-location-replacement switch switch "false"
            replication.max-replicas uint64 1..1024
            replication.location-labels words label-keys
            replication.strictly-match-label switch switch
            replication.enable-placement-rules switch switch
            replication.enable-placement-rules-cache switch switch
            replication.isolation-level string label-key
            pd-server.use-region-storage switch switch "true"
            pd-server.max-gap-reset-ts time 0s..2000000h
            pd-server.key-type string table|raw|txn
            pd-server.runtime-services words short ""
            pd-server.metric-storage string short ""
            pd-server.dashboard-address string short "auto"
            pd-server.flow-round-by-digit int 0..127
            pd-server.min-resolved-ts-persistence-interval time 0s..2000000h
            pd-server.server-memory-limit float64 0..0.99 0
            pd-server.server-memory-limit-gc-trigger float64 0.5..0.99 0.7
            pd-server.enable-gogc-tuner switch switch "true"
            pd-server.gc-tuner-threshold float64 0..0.9 0.6
            pd-server.block-safe-point-v1 switch switch "false"
            replication-mode.replication-mode string mode "majority"
            replication-mode.dr-auto-sync.label-key string label-key ""
            replication-mode.dr-auto-sync.primary string label-value ""
            replication-mode.dr-auto-sync.dr string label-value ""
            replication-mode.dr-auto-sync.primary-replicas int 0..1024 0
            replication-mode.dr-auto-sync.dr-replicas int 0..1024 0
            replication-mode.dr-auto-sync.wait-store-timeout time 0s..2000000h "1m0s"
            replication-mode.dr-auto-sync.wait-recover-timeout time 0s..2000000h "0s"
            replication-mode.dr-auto-sync.pause-region-split switch switch "false"
            keyspace.pre-alloc strings keyspaces null
            keyspace.wait-region-split bool bool true
            keyspace.wait-region-split-timeout time 1ms..8760h "30s"
            keyspace.check-region-split-interval time 1ms..100ms "50ms"
            keyspace.meta-service-groups texts groups null
            micro-service.enable-scheduling-fallback switch switch "true"
            micro-service.enable-tso-dynamic-switching switch switch "false"
            micro-service.enable-resource-manager-fallback switch switch "true"
            controller.degraded-mode-wait-duration time 0s..2000000h "0s"
            controller.ltb-max-wait-duration time 0s..2000000h "30s"
            controller.ltb-token-rpc-max-delay time 0s..2000000h "1s"
            controller.request-unit.read-base-cost float64 0..1e12 0.125
            controller.request-unit.read-per-batch-base-cost float64 0..1e12 0.5
            controller.request-unit.read-cost-per-byte float64 0..1e12 0.0000152587890625
            controller.request-unit.write-base-cost float64 0..1e12 1
            controller.request-unit.write-per-batch-base-cost float64 0..1e12 1
            controller.request-unit.write-cost-per-byte float64 0..1e12 0.0009765625
            controller.request-unit.read-cpu-ms-cost float64 0..1e12 0.3333333333333333
            controller.enable-controller-trace-log switch switch "false"
            controller.push-metrics-address string short ""
            controller.push-metrics-interval time 0s..2000000h "0s"
            label-property.reject-leader labels labels
            cluster-version string version
            """;

    /**
     * Old settings that PD still reads but never shows, and those that it shows once they are on.
     */
    private static final List<String> SHOWN_IF_SET =
            List.of("schedule.disable-", "schedule.store-balance-rate", "schedule.halt-scheduling");

    /** What the structs are called in the errors of Go's decoder. */
    private static final Map<String, String> STRUCTS =
            Map.of(
                    "schedule", "ScheduleConfig",
                    "replication", "ReplicationConfig",
                    "pd-server", "PDServerConfig",
                    "replication-mode", "ReplicationModeConfig",
                    "keyspace", "KeyspaceConfig",
                    "micro-service", "MicroserviceConfig",
                    "controller", "ControllerConfig");

    private static final Map<String, Row> BY_PATH = parseRows();
    private static final Map<String, Group> SECTIONS = sections();

    private ConfigTable() {}

    /** A setting, or a group of them. */
    public sealed interface Entry permits Row, Group {}

    /**
     * @param path from the section on, with dots
     * @param type how the value is written in JSON
     * @param standard the default, in the form of {@link JsonTree}
     */
    public record Row(String path, String type, ValueRange range, Object standard)
            implements Entry {
        /** Returns the path as the names that {@link ConfigDocument} takes. */
        public String[] names() {
            return path.split("\\.");
        }

        /** Returns the name of the setting in the errors of Go's decoder. */
        public String field() {
            return goField(path);
        }

        /** Returns whether PD omits the setting while it has its default. */
        public boolean shownIfSet() {
            return SHOWN_IF_SET.stream().anyMatch(path::startsWith);
        }
    }

    public record Group(String field, Map<String, Entry> entries) implements Entry {}

    /** Returns every setting, including those that belong to no section. */
    public static Collection<Row> rows() {
        return Collections.unmodifiableCollection(BY_PATH.values());
    }

    /** Returns the setting with this dotted path, or null. */
    public static Row row(String path) {
        return BY_PATH.get(path);
    }

    /**
     * A section by its name.
     *
     * @throws IllegalArgumentException there is none
     */
    public static Group section(String name) {
        Group section = SECTIONS.get(name);
        if (section == null) {
            throw new IllegalArgumentException("no section " + name);
        }
        return section;
    }

    public static boolean hasSection(String name) {
        return SECTIONS.containsKey(name);
    }

    /** Whether a path in a section leads to one setting, not to a group of them. */
    public static boolean isSetting(String section, List<String> path) {
        Entry entry = section(section);
        for (String name : path) {
            entry = entry instanceof Group group ? group.entries().get(name) : null;
        }
        return entry instanceof Row;
    }

    private static Map<String, Row> parseRows() {
        Map<String, Row> rows = new LinkedHashMap<>();
        for (String line : ROWS.split("\n")) {
            String[] columns = line.split(" ", 4);
            ValueRange range = ValueRange.parse(columns[1], columns[2]);
            rows.put(columns[0], new Row(columns[0], columns[1], range, standard(columns)));
        }
        return rows;
    }

    private static Map<String, Group> sections() {
        Map<String, Group> sections = new LinkedHashMap<>();
        STRUCTS.forEach((name, struct) -> sections.put(name, group(name)));
        for (Row row : BY_PATH.values()) {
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

    private static Object standard(String[] columns) {
        if (columns.length == 4) {
            return JsonTree.parse(Bytes.utf8(columns[3]));
        }
        if (columns[1].equals("schedulers")) {
            return SchedulerList.toJson(Schedulers.standard());
        }
        return Setting.of(columns[0])
                .map(setting -> SettingForm.toJson(setting, setting.standard()))
                .orElseThrow(() -> new IllegalStateException("no standard: " + columns[0]));
    }
}
