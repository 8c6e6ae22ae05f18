package org.pdtoolkit.server.pd.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.server.pd.cluster.SchedulerList;
import org.pdtoolkit.server.pd.cluster.SettingForm;
import org.pdtoolkit.server.rest.JsonTree;

/**
 * All replicated settings in the order in which PD shows them, one row each: path, form, standard
 * value as JSON. What scheduling looks at has its standard value in {@link Setting}.
 *
 * <p>Source: the configuration structs of PD, {@code pkg/schedule/config/config.go} and {@code
 * server/config/config.go}.
 */
public final class ConfigTable {
    private static final String ROWS =
            """
            schedule.max-snapshot-count uint64
            schedule.max-pending-peer-count uint64
            schedule.max-merge-region-size uint64
            schedule.max-merge-region-keys uint64
            schedule.split-merge-interval time
            schedule.switch-witness-interval time
            schedule.enable-one-way-merge switch
            schedule.enable-cross-table-merge switch
            schedule.patrol-region-interval time
            schedule.max-store-down-time time
            schedule.max-store-preparing-time time
            schedule.leader-schedule-limit uint64
            schedule.leader-schedule-policy string
            schedule.region-schedule-limit uint64
            schedule.witness-schedule-limit uint64
            schedule.replica-schedule-limit uint64
            schedule.merge-schedule-limit uint64
            schedule.hot-region-schedule-limit uint64
            schedule.affinity-schedule-limit uint64
            schedule.split-scatter-schedule-limit uint64
            schedule.hot-region-cache-hits-threshold uint64
            schedule.default-store-limit.add-peer float64
            schedule.default-store-limit.remove-peer float64
            schedule.store-limit limits {}
            schedule.tolerant-size-ratio float64
            schedule.low-space-ratio float64
            schedule.high-space-ratio float64
            schedule.region-score-formula-version string
            schedule.scheduler-max-waiting-operator uint64
            schedule.enable-remove-down-replica switch
            schedule.enable-replace-offline-replica switch
            schedule.enable-make-up-replica switch
            schedule.enable-remove-extra-replica switch
            schedule.enable-location-replacement switch
            schedule.enable-debug-metrics switch
            schedule.enable-joint-consensus switch
            schedule.enable-tikv-split-region switch
            schedule.enable-heartbeat-breakdown-metrics switch
            schedule.enable-heartbeat-concurrent-runner switch
            schedule.schedulers-v2 schedulers
            schedule.hot-regions-write-interval time
            schedule.hot-regions-reserved-days uint64
            schedule.max-movable-hot-peer-size int64
            schedule.enable-diagnostic switch
            schedule.enable-witness switch
            schedule.slow-store-evicting-affected-store-ratio-threshold float64
            schedule.store-limit-version string
            schedule.halt-scheduling switch
            schedule.patrol-region-worker-count int
            schedule.max-affinity-merge-region-size uint64
            schedule.store-balance-rate float64 0
            schedule.disable-raft-learner switch "false"
            schedule.disable-remove-down-replica switch "false"
            schedule.disable-replace-offline-replica switch "false"
            schedule.disable-make-up-replica switch "false"
            schedule.disable-remove-extra-replica switch "false"
            schedule.disable-location-replacement switch "false"
            replication.max-replicas uint64
            replication.location-labels words
            replication.strictly-match-label switch
            replication.enable-placement-rules switch
            replication.enable-placement-rules-cache switch
            replication.isolation-level string
            pd-server.use-region-storage switch "true"
            pd-server.max-gap-reset-ts time
            pd-server.key-type string
            pd-server.runtime-services words ""
            pd-server.metric-storage string ""
            pd-server.dashboard-address string "auto"
            pd-server.flow-round-by-digit int
            pd-server.min-resolved-ts-persistence-interval time
            pd-server.server-memory-limit float64 0
            pd-server.server-memory-limit-gc-trigger float64 0.7
            pd-server.enable-gogc-tuner switch "true"
            pd-server.gc-tuner-threshold float64 0.6
            pd-server.block-safe-point-v1 switch "false"
            replication-mode.replication-mode string "majority"
            replication-mode.dr-auto-sync.label-key string ""
            replication-mode.dr-auto-sync.primary string ""
            replication-mode.dr-auto-sync.dr string ""
            replication-mode.dr-auto-sync.primary-replicas int 0
            replication-mode.dr-auto-sync.dr-replicas int 0
            replication-mode.dr-auto-sync.wait-store-timeout time "1m0s"
            replication-mode.dr-auto-sync.wait-recover-timeout time "0s"
            replication-mode.dr-auto-sync.pause-region-split switch "false"
            keyspace.pre-alloc strings null
            keyspace.wait-region-split bool true
            keyspace.wait-region-split-timeout time "30s"
            keyspace.check-region-split-interval time "50ms"
            keyspace.meta-service-groups texts null
            micro-service.enable-scheduling-fallback switch "true"
            micro-service.enable-tso-dynamic-switching switch "false"
            micro-service.enable-resource-manager-fallback switch "true"
            controller.degraded-mode-wait-duration time "0s"
            controller.ltb-max-wait-duration time "30s"
            controller.ltb-token-rpc-max-delay time "1s"
            controller.request-unit.read-base-cost float64 0.125
            controller.request-unit.read-per-batch-base-cost float64 0.5
            controller.request-unit.read-cost-per-byte float64 0.0000152587890625
            controller.request-unit.write-base-cost float64 1
            controller.request-unit.write-per-batch-base-cost float64 1
            controller.request-unit.write-cost-per-byte float64 0.0009765625
            controller.request-unit.read-cpu-ms-cost float64 0.3333333333333333
            controller.enable-controller-trace-log switch "false"
            controller.push-metrics-address string ""
            controller.push-metrics-interval time "0s"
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

    private static final Map<String, Group> SECTIONS = sections();

    private ConfigTable() {}

    /** A setting, or a group of them. */
    sealed interface Entry permits Row, Group {}

    /**
     * @param path from the section on, with dots
     * @param field the setting in the errors of Go's decoder
     * @param standard in the form of {@link JsonTree}
     * @param shownIfSet whether it is left out where it has its standard value
     */
    record Row(String path, String field, ValueForm form, Object standard, boolean shownIfSet)
            implements Entry {}

    record Group(String field, Map<String, Entry> entries) implements Entry {}

    /**
     * A section by its name.
     *
     * @throws IllegalArgumentException there is none
     */
    static Group section(String name) {
        Group section = SECTIONS.get(name);
        if (section == null) {
            throw new IllegalArgumentException("no section " + name);
        }
        return section;
    }

    static boolean hasSection(String name) {
        return SECTIONS.containsKey(name);
    }

    /** Whether a path in a section leads to one setting, not to a group of them. */
    static boolean isSetting(String section, List<String> path) {
        Entry entry = section(section);
        for (String name : path) {
            entry = entry instanceof Group group ? group.entries().get(name) : null;
        }
        return entry instanceof Row;
    }

    private static Map<String, Group> sections() {
        Map<String, Group> sections = new LinkedHashMap<>();
        for (String line : ROWS.split("\n")) {
            String[] columns = line.split(" ", 3);
            String[] names = columns[0].split("\\.");
            String field = STRUCTS.get(names[0]);
            Group group =
                    sections.computeIfAbsent(
                            names[0], name -> new Group(STRUCTS.get(name), new LinkedHashMap<>()));
            for (int i = 1; i < names.length - 1; i++) {
                field += "." + names[i];
                String inner = field;
                group =
                        (Group)
                                group.entries()
                                        .computeIfAbsent(
                                                names[i],
                                                name -> new Group(inner, new LinkedHashMap<>()));
            }
            String last = names[names.length - 1];
            group.entries().put(last, row(columns, field + "." + last));
        }
        return sections;
    }

    private static Row row(String[] columns, String field) {
        String path = columns[0];
        return new Row(
                path,
                field,
                ValueForm.of(columns[1]),
                standard(columns),
                SHOWN_IF_SET.stream().anyMatch(path::startsWith));
    }

    private static Object standard(String[] columns) {
        if (columns.length == 3) {
            return JsonTree.parse(Bytes.utf8(columns[2]));
        }
        if (columns[1].equals("schedulers")) {
            return SchedulerList.toJson(Schedulers.standard());
        }
        return Setting.of(columns[0])
                .map(setting -> SettingForm.toJson(setting, setting.standard()))
                .orElseThrow(() -> new IllegalStateException("no standard: " + columns[0]));
    }
}
