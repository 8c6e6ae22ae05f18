package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.Refusal;

/**
 * The record {@link Records#CONFIG}: PD's settings as JSON, by section and name. An absent setting
 * has its default, and unknown names are preserved.
 *
 * <p>Every value is validated against {@link ConfigTable} when it is set. A stored value that is
 * invalid stays in the record and is listed by {@link #problems} until it is set again; readers get
 * the nearest valid value or the default.
 *
 * <p>Thread: safe, immutable.
 */
public final class ConfigDocument {
    /** All settings at their defaults. */
    public static final ConfigDocument EMPTY = new ConfigDocument(Map.of());

    private static final String SCHEDULE = "schedule";
    private static final String REPLICATION = "replication";
    private static final String STORE_LIMIT = "store-limit";
    private static final String ADD_PEER = "add-peer";
    private static final String REMOVE_PEER = "remove-peer";
    private static final Row MAX_REPLICAS = ConfigTable.row(Setting.MAX_REPLICAS.path());

    /**
     * Top-level marker of a record that lost settings. It survives other writes, and is removed
     * when the operator sets {@code max-replicas}.
     */
    private static final String DAMAGED = "damaged";

    /** Path of the placement rule pd/default, which repeats the replication settings. */
    private static final String DEFAULT_RULE = "rules/7064-64656661756c74";

    private final Map<String, Object> tree;

    private ConfigDocument(Map<String, Object> tree) {
        this.tree = tree;
    }

    /** Loads the record; never throws because of its content. */
    public static ConfigDocument of(Records records) {
        return parse(records.get(Records.CONFIG), records.get(DEFAULT_RULE));
    }

    /**
     * Like {@link #of(Records)}, from the record alone.
     *
     * @param json null if nothing is stored
     */
    public static ConfigDocument of(Bytes json) {
        return parse(json, null);
    }

    /** Loads a section that has a record of its own; never throws because of its content. */
    public static ConfigDocument ofSection(String section, Bytes json) {
        return EMPTY.put(object(SalvagedJson.parse(json).value()), section);
    }

    private static ConfigDocument parse(Bytes json, Bytes defaultRule) {
        if (json == null) {
            return EMPTY;
        }
        SalvagedJson parsed = SalvagedJson.parse(json);
        Map<String, Object> tree = new LinkedHashMap<>(object(parsed.value()));
        boolean lostSection =
                tree.entrySet()
                        .removeIf(
                                section ->
                                        ConfigTable.hasSection(section.getKey())
                                                && section.getValue() != null
                                                && !(section.getValue() instanceof Map<?, ?>));
        ConfigDocument document = new ConfigDocument(tree);
        boolean intact =
                parsed.complete()
                        && parsed.value() instanceof Map<?, ?>
                        && !lostSection
                        && !document.isOutOfRange(MAX_REPLICAS);
        return intact ? document : document.recovered(defaultRule);
    }

    /** Marks the document as damaged, and takes lost replication settings from the default rule. */
    private ConfigDocument recovered(Bytes defaultRule) {
        Map<String, Object> rule =
                object(defaultRule == null ? null : SalvagedJson.parse(defaultRule).value());
        Object labels =
                rule.get("location_labels") instanceof List<?> keys
                        ? SettingForm.toJson(Setting.LOCATION_LABELS, keys)
                        : null;
        return orElse(Setting.MAX_REPLICAS, rule.get("count"))
                .orElse(Setting.LOCATION_LABELS, labels)
                .orElse(Setting.ISOLATION_LEVEL, rule.get("isolation_level"))
                .put(true, DAMAGED);
    }

    private ConfigDocument orElse(Setting setting, Object value) {
        Row row = ConfigTable.row(setting.path());
        return row.range().contains(stored(row.names()))
                ? this
                : put(row.range().contains(value) ? value : null, row.names());
    }

    public Bytes encode() {
        return JsonTree.encode(tree);
    }

    /** Returns a value in the form of {@link JsonTree}, or null if it is not set. */
    public Object get(String... path) {
        Object value = stored(path);
        Row row = value == null ? null : ConfigTable.row(String.join(".", path));
        return row == null || row.range().contains(value)
                ? value
                : row.range().nearest().apply(value);
    }

    /** Returns the value in effect: the one that is set, or else the default. */
    public Object value(Row row) {
        Object value = get(row.names());
        boolean unset =
                value == null || (row.type().equals("schedulers") && List.of().equals(value));
        return unset ? row.standard() : value;
    }

    private Object stored(String... path) {
        Object value = tree;
        for (String name : path) {
            value = value instanceof Map<?, ?> fields ? fields.get(name) : null;
        }
        return value;
    }

    private boolean isOutOfRange(Row row) {
        Object value = stored(row.names());
        return value != null && !row.range().contains(value);
    }

    /** Returns whether setting this row corrects a problem, even to the value now in effect. */
    public boolean needsCorrection(Row row) {
        return isOutOfRange(row) || (row.equals(MAX_REPLICAS) && isDamaged());
    }

    private boolean isDamaged() {
        return tree.containsKey(DAMAGED);
    }

    /** Returns whether the number or the placement of replicas is in doubt. */
    public boolean replicationInDoubt() {
        return ConfigTable.rows().stream()
                .anyMatch(row -> row.path().startsWith(REPLICATION + ".") && needsCorrection(row));
    }

    /** Describes each invalid stored value and how to correct it. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (isDamaged()) {
            problems.add(
                    "the record was damaged and settings may be lost: check 'pdctl config show"
                            + " all', then confirm with 'pdctl config set max-replicas N'");
        }
        for (Row row : ConfigTable.rows()) {
            if (isOutOfRange(row)) {
                problems.add(
                        "%s is stored as %s but must be %s; %s is in effect until it is set again"
                                .formatted(
                                        row.path(),
                                        ValueRange.shown(stored(row.names())),
                                        row.range().description(),
                                        ValueRange.shown(value(row))));
            }
        }
        return problems;
    }

    /**
     * @param value in the form of {@link JsonTree}; null removes the name
     * @throws Refusal if the path is a setting and the value is outside its range
     */
    public ConfigDocument with(Object value, String... path) {
        Row row = ConfigTable.row(String.join(".", path));
        if (row != null && value != null) {
            RangeRefusals.check(row, value);
        }
        ConfigDocument changed = put(value, path);
        return MAX_REPLICAS.equals(row) ? changed.put(null, DAMAGED) : changed;
    }

    private ConfigDocument put(Object value, String... path) {
        return new ConfigDocument(set(tree, value, path));
    }

    private static Map<String, Object> set(Map<String, Object> from, Object value, String... path) {
        Map<String, Object> changed = new LinkedHashMap<>(from);
        if (path.length > 1) {
            Map<String, Object> fields = object(from.get(path[0]));
            changed.put(path[0], set(fields, value, Arrays.copyOfRange(path, 1, path.length)));
        } else if (value == null) {
            changed.remove(path[0]);
        } else {
            changed.put(path[0], value);
        }
        return changed;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> object(Object value) {
        return value instanceof Map<?, ?> fields ? (Map<String, Object>) fields : Map.of();
    }

    /** Sets one setting in PD's form. */
    public ConfigDocument with(Setting setting, Object value) {
        return with(SettingForm.toJson(setting, value), setting.path().split("\\."));
    }

    /** Returns all settings that scheduling reads. */
    public Settings settings() {
        Settings settings = Settings.STANDARD;
        for (Setting setting : Setting.values()) {
            Object value = get(setting.path().split("\\."));
            if (value != null) {
                settings = settings.with(setting, SettingForm.ofJson(setting, value));
            }
        }
        return settings;
    }

    /** Version of the oldest store. */
    public StoreVersion clusterVersion() {
        return get("cluster-version") instanceof String text
                ? StoreVersion.parse(text)
                : StoreVersion.NONE;
    }

    public ConfigDocument withClusterVersion(StoreVersion version) {
        return with(version.toString(), "cluster-version");
    }

    /** Peers a minute that a store takes in and gives away. */
    public record StoreLimit(double addPeer, double removePeer) {}

    /** Null when nothing is set for the store. */
    public StoreLimit storeLimit(long storeId) {
        String id = Long.toUnsignedString(storeId);
        Object limit = ValueRange.nearestStoreLimit(id, stored(SCHEDULE, STORE_LIMIT, id));
        return limit == null
                ? null
                : new StoreLimit(rate(limit, ADD_PEER), rate(limit, REMOVE_PEER));
    }

    /** Returns a mutable copy of the readable entries of {@code store-limit}, by store id. */
    public Map<Long, StoreLimit> storeLimits() {
        Map<Long, StoreLimit> limits = new HashMap<>();
        for (String key : object(get(SCHEDULE, STORE_LIMIT)).keySet()) {
            long id = Long.parseUnsignedLong(key);
            limits.put(id, storeLimit(id));
        }
        return limits;
    }

    private static double rate(Object limit, String name) {
        return ((Number) object(limit).get(name)).doubleValue();
    }

    /**
     * @param limit null: the default limit applies
     */
    public ConfigDocument withStoreLimit(long storeId, StoreLimit limit) {
        return withStoreLimits(Collections.singletonMap(storeId, limit));
    }

    /** Like {@link #withStoreLimit} for many stores. Returns this document if nothing changes. */
    public ConfigDocument withStoreLimits(Map<Long, StoreLimit> limits) {
        Object before = Objects.requireNonNullElse(stored(SCHEDULE, STORE_LIMIT), Map.of());
        Map<String, Object> all = new TreeMap<>(object(before));
        limits.forEach(
                (storeId, limit) ->
                        all.compute(
                                Long.toUnsignedString(storeId),
                                (id, old) -> limit == null ? null : json(limit)));
        // Compared as JSON, because a rate of 15.0 is parsed back as a Long.
        boolean unchanged = JsonTree.encode(all).equals(JsonTree.encode(before));
        return unchanged ? this : put(all, SCHEDULE, STORE_LIMIT);
    }

    private static Map<String, Object> json(StoreLimit limit) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(ADD_PEER, limit.addPeer());
        fields.put(REMOVE_PEER, limit.removePeer());
        fields.forEach(ValueRange.STORE_RATE::check);
        return fields;
    }
}
