package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.units.Located;

/**
 * Validates the settings of PD's configuration in a file, and plans their changes. The checks are
 * PD's own, repeated here because pd-server cannot validate a request without applying it.
 */
final class SettingChanges {
    private static final String MODE = "replication-mode.replication-mode";

    /** The numbers that have an upper bound, or must be above 0. */
    private static final Map<Setting, List<Double>> RANGES =
            Map.of(
                    Setting.LOW_SPACE_RATIO, List.of(0.0, 1.0),
                    Setting.HIGH_SPACE_RATIO, List.of(0.0, 1.0),
                    Setting.MAX_REPLICAS, List.of(1.0, 1024.0),
                    Setting.PATROL_REGION_WORKER_COUNT, List.of(1.0, 8.0),
                    Setting.SLOW_STORE_EVICTING_AFFECTED_STORE_RATIO_THRESHOLD,
                            List.of(1e-9, 100.0));

    private final SettingsFile file;
    private final LiveSettings live;
    private final SettingsPlan plan;
    private final Map<String, Located> sources = new TreeMap<>();
    private final Map<String, Object> named = new TreeMap<>();
    private final Set<String> changed = new TreeSet<>();

    SettingChanges(SettingsFile file, LiveSettings live, SettingsPlan plan) {
        this.file = file;
        this.live = live;
        this.plan = plan;
        file.root()
                .forEach((name, value) -> {
                    if (!SettingsFile.OWN_KEYS.contains(name)) {
                        read(name, value);
                    }
                });
        named.forEach((path, value) -> {
            if (!value.equals(live.value(path))) {
                changed.add(path);
            }
        });
        compareMergeKeys();
        changed.forEach(this::check);
        checkTogether();
        planSteps();
    }

    /** Returns the value that a setting has once the file is applied. */
    Object wanted(Setting setting) {
        return named.getOrDefault(setting.path(), live.value(setting));
    }

    boolean willBeOn(Setting setting) {
        return Boolean.TRUE.equals(wanted(setting));
    }

    boolean changes(Setting setting) {
        return changed.contains(setting.path());
    }

    /** Returns where the file changes the first of these settings, or null if it changes none. */
    Located sourceOfChange(Setting... settings) {
        return Stream.of(settings)
                .filter(this::changes)
                .map(setting -> sources.get(setting.path()))
                .findFirst()
                .orElse(null);
    }

    boolean names(Setting setting) {
        return named.containsKey(setting.path());
    }

    private void read(String path, Located value) {
        if (live.settings().containsKey(path)) {
            Located first = sources.put(path, value);
            if (first != null) {
                String where = " appears twice, first in line " + first.line();
                file.mistake(value, path + where, "remove one");
            }
            Object parsed = file.typed(value, path, ValueType.of(path, live.settings().get(path)));
            if (parsed != null) {
                named.put(path, normalized(path, parsed, value));
            }
        } else if (live.settings().keySet().stream().anyMatch(one -> one.startsWith(path + "."))) {
            file.fields(value, path).forEach((name, field) -> read(path + "." + name, field));
        } else {
            unknown(path, value);
        }
    }

    private Object normalized(String path, Object parsed, Located source) {
        if (path.equals(Setting.REJECT_LEADER_LABELS.path())) {
            return ((List<?>) parsed).stream().distinct().sorted().toList();
        }
        try {
            boolean choice = SettingValues.hasChoices(path) && !parsed.equals(live.value(path));
            return choice ? SettingValues.parse(path, parsed.toString()) : parsed;
        } catch (CtlException e) {
            file.mistake(source, e.getMessage(), "");
            return live.value(path);
        }
    }

    private void unknown(String path, Located value) {
        if (SettingValues.flatten("", live.config()).stream()
                .anyMatch(one -> one.path().equals(path))) {
            file.mistake(
                    value,
                    path + " cannot be set from a settings file",
                    "remove it; 'pdctl config export' prints what a file can set");
            return;
        }
        Map<String, String> paths = new LinkedHashMap<>();
        for (String known : live.settings().keySet()) {
            paths.putIfAbsent(known.substring(0, known.indexOf('.')), known.split("\\.", -1)[0]);
            paths.putIfAbsent(SettingValues.name(known), known);
        }
        SettingsFile.OWN_KEYS.forEach(key -> paths.put(key, key));
        String name = SettingValues.name(path).replace('_', '-');
        String meant = paths.get(ClosestMatch.to(name, paths.keySet()));
        String hint = "this server lacks it; 'pdctl config export' lists its settings";
        if (meant != null && !SettingValues.name(meant).equals(SettingValues.name(path))) {
            hint = "did you mean '" + SettingValues.name(meant) + "'?";
        } else if (meant != null && !meant.equalsIgnoreCase(path)) {
            int dot = meant.lastIndexOf('.');
            hint =
                    dot < 0
                            ? "it belongs at the start of the line, without indentation"
                            : "indent it below '" + meant.substring(0, dot) + ":'";
        } else if (meant != null) {
            hint = "did you mean '" + meant + "'?";
        }
        file.mistake(value, "unknown setting '" + path + "'", hint);
    }

    /** PD shows a max-merge-region-keys of 0 as a multiple of max-merge-region-size. */
    private void compareMergeKeys() {
        Setting keys = Setting.MAX_MERGE_REGION_KEYS;
        if (!names(keys) || !new JsonNumber("0").equals(live.value(keys))) {
            return;
        }
        if (!changes(Setting.MAX_MERGE_REGION_SIZE)
                && wanted(keys).equals(live.derivedMergeKeys())) {
            changed.remove(keys.path());
        }
    }

    private void check(String path) {
        Object value = named.get(path);
        Setting setting = Setting.of(path).orElse(null);
        String expected = "";
        if (value instanceof JsonNumber number) {
            double given = Double.parseDouble(number.text());
            List<Double> range = setting == null ? null : RANGES.get(setting);
            if (range != null && (given < range.get(0) || given > range.get(1))) {
                expected =
                        "a number from %s to %s"
                                .formatted(
                                        ValueType.NUMBER.parse(range.get(0)),
                                        ValueType.NUMBER.parse(range.get(1)));
            } else if (given < 0) {
                expected = "a number, 0 or more";
            }
        } else if (value.equals("0s")
                && (setting == Setting.MAX_STORE_DOWN_TIME
                        || setting == Setting.PATROL_REGION_INTERVAL)) {
            expected = "a duration above 0";
        } else if (path.equals(MODE) && !value.toString().matches("majority|dr[-_]auto[-_]sync")) {
            expected = "majority or dr-auto-sync";
        } else if (setting == Setting.LOCATION_LABELS && !all(value, StoreChanges.LABEL_KEY)) {
            expected = "label keys, such as [zone, host]";
        } else if (setting == Setting.REJECT_LEADER_LABELS
                && !all(value, StoreChanges.LABEL_KEY + "=" + StoreChanges.LABEL_VALUE)) {
            expected = "labels, such as [zone=z1]";
        }
        if (!expected.isEmpty()) {
            String message = "invalid value '" + value + "' for " + path + ": expected " + expected;
            file.mistake(sources.get(path), message, "");
        }
    }

    private static boolean all(Object list, String pattern) {
        return ((List<?>) list).stream().allMatch(item -> item.toString().matches(pattern));
    }

    private void checkTogether() {
        Located ratios = sourceOfChange(Setting.LOW_SPACE_RATIO, Setting.HIGH_SPACE_RATIO);
        Object low = wanted(Setting.LOW_SPACE_RATIO);
        Object high = wanted(Setting.HIGH_SPACE_RATIO);
        if (ratios != null && Double.parseDouble("" + low) <= Double.parseDouble("" + high)) {
            file.mistake(
                    ratios,
                    "low-space-ratio (" + low + ") must be above high-space-ratio (" + high + ")",
                    "");
        }
        Located labels = sourceOfChange(Setting.ISOLATION_LEVEL, Setting.LOCATION_LABELS);
        Object level = wanted(Setting.ISOLATION_LEVEL);
        if (labels != null
                && wanted(Setting.LOCATION_LABELS) instanceof List<?> keys
                && !Objects.toString(level, "").isEmpty()
                && !keys.contains(level)) {
            file.mistake(
                    labels,
                    "isolation-level '" + level + "' is not one of the location-labels " + keys,
                    "add it to location-labels, or set isolation-level to \"\"");
        }
        Located rules = sourceOfChange(Setting.ENABLE_PLACEMENT_RULES);
        if (rules != null
                && !willBeOn(Setting.ENABLE_PLACEMENT_RULES)
                && live.stores().values().stream()
                        .anyMatch(store -> StoreInfo.of(0, "", store.labels()).tiflash())) {
            plan.obstacle(
                    rules,
                    "placement rules cannot be disabled while the cluster has TiFlash stores",
                    "set enable-placement-rules to true");
        }
    }

    private Stage stage(String path) {
        Object value = named.get(path);
        if (path.equals(Setting.HALT_SCHEDULING.path()) && value.equals(false)) {
            return Stage.RESUME_SCHEDULING;
        } else if (path.equals(Setting.STRICTLY_MATCH_LABEL.path())) {
            return value.equals(true) ? Stage.DEPENDENT_SETTINGS : Stage.ALLOW_ANY_LABEL;
        } else if (path.equals(Setting.ENABLE_PLACEMENT_RULES.path()) && value.equals(true)) {
            return Stage.ENABLE_RULES;
        } else if (path.startsWith("replication.")) {
            return Stage.REPLICATION;
        }
        // Version v2 rejects the stores' limits, and dr-auto-sync needs their labels.
        boolean late =
                path.startsWith("replication-mode.")
                        || (path.equals(Setting.STORE_LIMIT_VERSION.path()) && value.equals("v2"));
        return late ? Stage.DEPENDENT_SETTINGS : Stage.SETTINGS;
    }

    private void planSteps() {
        for (Stage stage : Stage.values()) {
            Predicate<String> due = path -> stage(path) == stage;
            planSection(stage, "schedule", ConfigApi.SET_SCHEDULE, due);
            planSection(stage, "replication", ConfigApi.SET_REPLICATION, due);
            planSection(stage, "replication-mode", ConfigApi.SET_REPLICATION_MODE, due);
        }
        for (String path : changed) {
            // pd-server would apply several of these settings one by one, in a random order.
            if (path.matches("(pd-server|keyspace)\\..*")) {
                Map<String, Object> body = Map.of(path, encoded(path));
                plan.post(Stage.SETTINGS, ConfigApi.SET, body, List.of(change(path)), true);
            }
        }
        if (changes(Setting.REJECT_LEADER_LABELS)) {
            List<?> before = (List<?>) live.value(Setting.REJECT_LEADER_LABELS);
            List<?> after = (List<?>) wanted(Setting.REJECT_LEADER_LABELS);
            before.stream().filter(one -> !after.contains(one)).forEach(one -> reject(one, false));
            after.stream().filter(one -> !before.contains(one)).forEach(one -> reject(one, true));
        }
    }

    /** Changes the settings of a section in one request, because some constrain each other. */
    private void planSection(
            Stage stage, String section, Route<?> endpoint, Predicate<String> due) {
        List<String> paths =
                changed.stream()
                        .filter(path -> path.startsWith(section + "."))
                        .filter(due)
                        .toList();
        List<String> sent = new ArrayList<>(paths);
        if (paths.contains(Setting.MAX_MERGE_REGION_SIZE.path())
                && names(Setting.MAX_MERGE_REGION_KEYS)) {
            // The stored value may only happen to equal the one that follows from the old size.
            sent.add(Setting.MAX_MERGE_REGION_KEYS.path());
        }
        Map<String, Object> values = new TreeMap<>();
        sent.forEach(path -> values.put(path, encoded(path)));
        plan.post(
                stage,
                endpoint,
                SettingValues.nest(values).get(section),
                paths.stream().map(this::change).toList(),
                stage != Stage.ENABLE_RULES);
    }

    private void reject(Object label, boolean add) {
        String[] parts = label.toString().split("=", 2);
        Map<String, Object> body = new TreeMap<>();
        body.put("action", add ? "set" : "delete");
        body.put("type", "reject-leader");
        body.put("label-key", parts[0]);
        body.put("label-value", parts[parts.length - 1]);
        String path = Setting.REJECT_LEADER_LABELS.path();
        Change change =
                new Change(
                        path + " " + label,
                        add ? null : Map.of(),
                        add ? Map.of() : null,
                        sources.get(path));

        plan.post(
                Stage.DEPENDENT_SETTINGS,
                ConfigApi.SET_LABEL_PROPERTY,
                body,
                List.of(change),
                true);
    }

    private Object encoded(String path) {
        return ValueType.encode(named.get(path), live.settings().get(path));
    }

    private Change change(String path) {
        return new Change(path, live.value(path), named.get(path), sources.get(path));
    }
}
