package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.SchedulerValidator;

/** The running schedulers with their settings, without their state. */
final class LiveSchedulers {

    static final String ROLES = "roles";

    /** The schedulers that tools add for a task on given stores or keys, such as a restart. */
    private static final List<SchedulerType> TASKS =
            List.of(
                    SchedulerType.EVICT_LEADER,
                    SchedulerType.GRANT_LEADER,
                    SchedulerType.GRANT_HOT_REGION,
                    SchedulerType.SCATTER_RANGE,
                    SchedulerType.BALANCE_RANGE);

    private static final Set<String> NOT_SETTINGS = Set.of("disabled", "name");
    private static final String HOT = SchedulerType.BALANCE_HOT_REGION.text();

    /** What the hot region scheduler shows in place of priorities that name query or cpu. */
    private static final Map<String, List<String>> SUBSTITUTES =
            Map.of(
                    "read-priorities", List.of("byte", "key"),
                    "write-leader-priorities", List.of("key", "byte"));

    private final Settings version;
    private final Map<String, Map<String, Object>> running = new TreeMap<>();
    private final List<String> tasks = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    static LiveSchedulers read(PdClient client, String clusterId, ConfigApi.Config config) {
        List<String> names = client.schedulers();
        if (names.isEmpty()
                && config.schedule().schedulersV2().stream().anyMatch(entry -> !entry.disable())) {
            throw CtlException.refused(
                    "cannot read the schedulers: the leader has not started them yet",
                    "a new leader waits up to 5 minutes for the stores' heartbeats; try again");
        }
        return new LiveSchedulers(
                names,
                name -> read(client, name),
                name -> ClusterConfig.storedScheduler(client, clusterId, name),
                config);
    }

    /**
     * Collects the schedulers.
     *
     * @param shown returns the settings that a scheduler shows
     * @param stored returns a scheduler's record, or null
     */
    LiveSchedulers(
            Collection<String> names,
            Function<String, Object> shown,
            Function<String, Object> stored,
            ConfigApi.Config config) {
        version = Settings.DEFAULTS.with(Setting.CLUSTER_VERSION, config.clusterVersion());
        for (String name : names) {
            if (isTask(name)) {
                tasks.add(name);
            } else {
                running.put(name, settings(name, shown.apply(name)));
            }
        }
        tasks.sort(null);
        if (running.containsKey(HOT) && Feature.QUERY_STATISTICS.supported(version)) {
            replaceSubstitutes(running.get(HOT), stored);
        }
    }

    static boolean isTask(String name) {
        return TASKS.stream().anyMatch(type -> name.startsWith(type.listed()));
    }

    /** Returns the settings of each running scheduler that is not a task. */
    Map<String, Map<String, Object>> running() {
        return running;
    }

    /** Returns what was left out or could not be read. */
    List<String> notes() {
        List<String> all = new ArrayList<>(notes);
        if (!tasks.isEmpty()) {
            all.add("running, but never part of a settings file: " + String.join(", ", tasks));
        }
        return all;
    }

    /** Returns the settings with which a scheduler starts, or empty if its name is unknown. */
    static Optional<Map<String, Object>> defaults(String name) {
        return SchedulerType.of(name)
                .map(type -> Json.compact(new SchedulerValidator().defaults(type)))
                .map(json -> settings(name, Json.parse(json)));
    }

    /** Returns the canonical settings that a scheduler shows when it has just been added. */
    Map<String, Object> initial(String name) {
        Map<String, Object> initial = new TreeMap<>(defaults(name).orElse(Map.of()));
        initial.replaceAll((key, value) -> ValueType.canonical(key, inEffect(key, value)));
        return initial;
    }

    private static Object read(PdClient client, String name) {
        // Older versions of PD have no endpoint for a scheduler without settings.
        return CtlException.tolerating(
                        CtlException::isMissingRoute, () -> ClusterConfig.scheduler(client, name))
                .orElse(null);
    }

    /** Selects the settings. Other lists and objects are key ranges and evicted stores. */
    private static Map<String, Object> settings(String name, Object shown) {
        Map<String, Object> settings = new TreeMap<>();
        if (shown instanceof List<?>) {
            settings.put(ROLES, shown);
        } else if (shown instanceof Map<?, ?> fields) {
            fields.forEach((key, value) -> {
                boolean scalar = value != null && !(value instanceof Map || value instanceof List);
                if (scalar || key.toString().matches("roles|.*-priorities")) {
                    settings.put(key.toString(), value);
                }
            });
            settings.keySet().removeAll(NOT_SETTINGS);
        }
        if (name.equals(HOT)) {
            settings.putIfAbsent("forbid-rw-type", "none");
        }
        return settings;
    }

    /**
     * Reads the stored priorities if those shown may be substitutes. A new leader shows substitutes
     * until the scheduler first runs, which it does not while it is paused or scheduling is halted.
     */
    private void replaceSubstitutes(Map<String, Object> shown, Function<String, Object> records) {
        if (SUBSTITUTES.keySet().stream().anyMatch(key -> usesNewerLoad(shown.get(key)))) {
            return;
        }
        try {
            Object record = records.apply(HOT);
            Object stored = record == null ? defaults(HOT).orElseThrow() : record;
            for (String key : SUBSTITUTES.keySet()) {
                if (usesNewerLoad(Json.fields(stored).get(key))) {
                    shown.put(key, inEffect(key, Json.fields(stored).get(key)));
                }
            }
        } catch (CtlException e) {
            Cancellation.check();
            notes.add(HOT + " may show substitute priorities until it runs: " + e.getMessage());
        }
    }

    private static boolean usesNewerLoad(Object priorities) {
        return priorities instanceof List<?> list
                && (list.contains("query") || list.contains("cpu"));
    }

    /** Returns a setting as the server shows it. Priorities depend on what the stores report. */
    Object inEffect(String key, Object value) {
        if (!SUBSTITUTES.containsKey(key) || !usesNewerLoad(value)) {
            return value;
        } else if (!Feature.QUERY_STATISTICS.supported(version)) {
            return SUBSTITUTES.get(key);
        }
        return ((List<?>) value).contains("cpu") && !Feature.READ_CPU_STATISTICS.supported(version)
                ? List.of("query", "byte")
                : value;
    }
}
