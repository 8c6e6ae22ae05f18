package org.pdtoolkit.server.settings;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.record.KeyspaceRows;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.cluster.settings.ConfigChecks;
import org.pdtoolkit.cluster.settings.ConfigEdit;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.Suggestion;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.wire.ApiException;

/**
 * The cluster-wide settings in a configuration file, which are the initial values of a new cluster.
 * They are validated like a config API request; an invalid value is left out and listed as a
 * problem.
 *
 * <p>Source: the {@code Adjust} methods of PD's configuration structs. Immutable and thread-safe.
 */
public final class FileSettings {
    private static final String SCHEDULERS = "schedule.schedulers";
    private static final String BALANCE_RATE = ScheduleRows.STORE_BALANCE_RATE.path();
    private static final String STORE_LIMIT = ScheduleRows.STORE_LIMIT.path();
    private static final String GROUPS = KeyspaceRows.META_SERVICE_GROUPS.path();
    private static final String DISABLE = "schedule.disable-";

    /** Settings for which a value of zero means the default, as in PD. */
    private static final Set<Row<?>> ZERO_MEANS_DEFAULT =
            Set.of(
                    ScheduleRows.SPLIT_MERGE_INTERVAL,
                    ScheduleRows.SWITCH_WITNESS_INTERVAL,
                    ScheduleRows.PATROL_REGION_INTERVAL,
                    ScheduleRows.MAX_STORE_DOWN_TIME,
                    ScheduleRows.HOT_REGIONS_WRITE_INTERVAL,
                    ScheduleRows.LOW_SPACE_RATIO,
                    ScheduleRows.HIGH_SPACE_RATIO,
                    ReplicationRows.MAX_REPLICAS,
                    ServerRows.MAX_GAP_RESET_TS);

    /** Settings whose out-of-range values are clamped to the nearest bound, as in PD. */
    private static final Set<Row<?>> CLAMPED =
            Set.of(
                    ServerRows.SERVER_MEMORY_LIMIT,
                    ServerRows.SERVER_MEMORY_LIMIT_GC_TRIGGER,
                    ServerRows.GC_TUNER_THRESHOLD);

    private final List<Row<?>> given = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private ConfigDocument document = ConfigDocument.EMPTY;

    /**
     * Validates the settings.
     *
     * @param keys see {@link org.pdtoolkit.config.NodeConfig#clusterSettings}
     */
    public FileSettings(Map<String, Object> keys) {
        Map<String, Map<String, Object>> sections = new TreeMap<>();
        renamed(keys)
                .forEach((key, value) ->
                        sections.computeIfAbsent(key.split("\\.")[0], name -> new LinkedHashMap<>())
                                .put(key, value));
        sections.forEach(this::applySection);
    }

    /** Loads a node's configuration, and also validates the cluster-wide settings in its file. */
    public static LoadResult load(String[] args, Map<String, String> environment) {
        return ConfigLoader.load(
                args,
                environment,
                (keys, problems, warnings) -> {
                    FileSettings settings = new FileSettings(keys);
                    problems.addAll(settings.problems);
                    warnings.addAll(settings.warnings);
                });
    }

    /** Returns the valid settings, including those of the resource group controller. */
    ConfigDocument document() {
        return document;
    }

    boolean isEmpty() {
        return given.isEmpty();
    }

    /** Describes each setting whose value in the file differs from its value in {@code stored}. */
    List<String> differences(ConfigDocument stored) {
        return given.stream()
                .filter(row -> !ConfigEdit.same(document.json(row), stored.json(row)))
                .map(row ->
                        "%s is %s in the file but %s in the cluster"
                                .formatted(
                                        row.path(),
                                        ValueRange.shown(document.json(row)),
                                        ValueRange.shown(stored.json(row))))
                .toList();
    }

    /**
     * Maps the file's keys to the paths of {@link ConfigTable}, and reassembles {@code store-limit}
     * and {@code meta-service-groups} from their flattened keys.
     */
    private Map<String, Object> renamed(Map<String, Object> keys) {
        Map<String, Object> values = new LinkedHashMap<>(keys);
        Map<String, Map<String, Object>> limits = new LinkedHashMap<>();
        Map<String, Object> groups = new LinkedHashMap<>();
        for (String key : keys.keySet()) {
            int dot = key.lastIndexOf('.');
            if (key.equals(SCHEDULERS)) {
                values.put(ScheduleRows.SCHEDULERS_V2.path(), knownSchedulers(values.remove(key)));
            } else if (key.equals(BALANCE_RATE)) {
                Object rate = values.remove(key);
                if (!isZero(rate)) {
                    values.putIfAbsent(ScheduleRows.DEFAULT_ADD_PEER_LIMIT.path(), rate);
                    values.putIfAbsent(ScheduleRows.DEFAULT_REMOVE_PEER_LIMIT.path(), rate);
                }
            } else if (key.startsWith(DISABLE) && ConfigTable.row(key) != null) {
                invert(key, values);
            } else if (key.startsWith(STORE_LIMIT + ".") && dot > STORE_LIMIT.length()) {
                limits.computeIfAbsent(
                                key.substring(STORE_LIMIT.length() + 1, dot),
                                id -> new LinkedHashMap<>())
                        .put(key.substring(dot + 1), values.remove(key));
                values.put(STORE_LIMIT, limits);
            } else if (key.startsWith(GROUPS + ".")) {
                groups.put(key.substring(GROUPS.length() + 1).strip(), values.remove(key));
                values.put(GROUPS, groups);
            }
        }
        return values;
    }

    /**
     * Converts a deprecated {@code schedule.disable-*} key into the matching {@code
     * schedule.enable-*} key, with the opposite value.
     */
    private void invert(String key, Map<String, Object> values) {
        String enable = "schedule.enable-" + key.substring(DISABLE.length());
        String disabled = String.valueOf(values.remove(key));
        if (!disabled.equals("true") && !disabled.equals("false")) {
            problems.add(key + ": expected true or false");
        } else if (disabled.equals(String.valueOf(values.get(enable)))) {
            problems.add(key + " contradicts " + enable + "; remove the deprecated disable- key");
        } else {
            values.putIfAbsent(enable, disabled.equals("false"));
        }
    }

    /**
     * Drops schedulers of unknown types with a warning. PD also starts if its file lists one, for
     * example from an older version.
     */
    private Object knownSchedulers(Object list) {
        if (!(list instanceof List<?> items)) {
            return list;
        }
        List<Object> known = new ArrayList<>();
        for (Object item : items) {
            if (item instanceof Map<?, ?> fields
                    && fields.get("type") instanceof String type
                    && SchedulerType.ofListed(type).isEmpty()) {
                warnings.add(
                        SCHEDULERS
                                + ": ignoring the scheduler of unknown type "
                                + ValueRange.shown(type)
                                + " in this list");
            } else {
                known.add(item);
            }
        }
        return known.isEmpty() ? null : known;
    }

    private void applySection(String section, Map<String, Object> values) {
        ConfigDocument before = document;
        int givenBefore = given.size();
        values.forEach(this::apply);
        try {
            ConfigChecks.check(before, document);
        } catch (ApiException e) {
            problems.add("[" + section + "]: " + e.getMessage());
            document = before;
            given.subList(givenBefore, given.size()).clear();
        }
    }

    private void apply(String key, Object value) {
        Row<?> row = ConfigTable.row(key);
        if (row == null) {
            List<String> known = ConfigTable.rows().stream().map(Row::path).toList();
            warnings.add("unknown key " + key + Suggestion.of(key, known));
        } else if (ZERO_MEANS_DEFAULT.contains(row) && isZero(value)) {
            warnings.add(
                    key
                            + " is 0 in the configuration file; using the default of "
                            + row.defaultJson()
                            + " instead, as PD does");
        } else if (value != null && !value.equals("")) {
            set(row, jsonForm(row, value));
        }
    }

    private void set(Row<?> row, Object json) {
        try {
            if (row.equals(ServerRows.DASHBOARD_ADDRESS) && json instanceof String url) {
                ConfigItems.checkDashboard(url);
            }
            document = ConfigEdit.set(document, row, json);
            given.add(row);
        } catch (ApiException | InvalidSettingException e) {
            boolean explained = e instanceof ApiException && row.range().contains(json);
            problems.add(
                    explained
                            ? row.path() + ": " + e.getMessage()
                            : row.range().violation(row.path(), json));
        }
    }

    /**
     * Converts a value of the file to the API's JSON form, in which booleans are quoted and lists
     * are comma-separated. Quoted numbers, which templates produce, are accepted.
     */
    private Object jsonForm(Row<?> row, Object value) {
        if (CLAMPED.contains(row) && value instanceof Number && !row.range().contains(value)) {
            Object nearest = row.range().nearest().apply(value);
            warnings.add(
                    row.range().violation(row.path(), value) + "; " + nearest + " is used instead");
            return nearest;
        }
        return switch (row.type().form()) {
            case SWITCH -> value instanceof Boolean ? value.toString() : value;
            case UINT64, INT64, INT, FLOAT64 ->
                    value instanceof String text && text.matches("\\d{1,19}(\\.\\d{1,19})?")
                            ? new BigDecimal(text)
                            : value;
            case DURATION -> value instanceof Number ? value.toString() : value;
            case WORDS ->
                    value instanceof List<?> words
                            ? String.join(",", words.stream().map(String::valueOf).toList())
                            : value;
            default -> value;
        };
    }

    private static boolean isZero(Object value) {
        return value instanceof Number number
                ? number.doubleValue() == 0
                : String.valueOf(value).matches("0+(\\.0*)?[a-zµ]{0,2}");
    }
}
