package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.ReplicationRows.MAX_REPLICAS;
import static org.pdtoolkit.cluster.record.ScheduleRows.STORE_LIMIT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.units.LastResult;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.JsonTree;

/**
 * PD's cluster-wide settings, stored as JSON under {@link KeyPath#CONFIG} and organized by section
 * and name. An absent setting has its default, and unknown names are preserved.
 *
 * <p>Every value is validated against {@link ConfigTable} when it is set. A stored value that is
 * invalid stays in the record and is listed by {@link #problems} until it is set again; readers get
 * the nearest valid value or the default.
 *
 * <p>Immutable and thread-safe.
 */
public final class ConfigDocument {
    /** All settings at their defaults. */
    public static final ConfigDocument EMPTY = new ConfigDocument(Map.of());

    private static final String ADD_PEER = "add-peer";
    private static final String REMOVE_PEER = "remove-peer";

    /**
     * Top-level JSON key that is present if the stored configuration was corrupt and may have lost
     * settings. The key is removed only when an administrator sets {@code max-replicas}.
     */
    private static final String DAMAGED = "damaged";

    /**
     * Path of the placement rule pd/default, which holds a second copy of the replication settings.
     */
    private static final String DEFAULT_RULE = KeyPath.rulePath("pd", "default");

    /** Many requests and every record reader need the stored settings, which seldom change. */
    private static final LastResult<List<Bytes>, ConfigDocument> STORED =
            new LastResult<>(records -> parse(records.get(0), records.get(1)));

    private final Map<String, Object> tree;

    /** The results of {@link #json}, because validating a value may parse it or walk a map. */
    private final Map<Row<?>, Optional<Object>> effective = new ConcurrentHashMap<>();

    private volatile Settings settings;

    private ConfigDocument(Map<String, Object> tree) {
        this.tree = tree;
    }

    /** Loads the stored configuration. Does not throw if the stored value is malformed. */
    public static ConfigDocument of(Records records) {
        return STORED.of(Arrays.asList(records.get(KeyPath.CONFIG), records.get(DEFAULT_RULE)));
    }

    /**
     * Like {@link #of(Records)}, but reads only the given JSON and no other stored key.
     *
     * @param json the stored configuration, or null if nothing is stored
     */
    public static ConfigDocument of(Bytes json) {
        return parse(json, null);
    }

    /**
     * Loads a config section that is stored under its own key. Does not throw if the stored value
     * is malformed.
     */
    public static ConfigDocument ofSection(String section, Bytes json) {
        return EMPTY.put(object(LenientJson.parse(json).value()), section);
    }

    private static ConfigDocument parse(Bytes json, Bytes defaultRule) {
        if (json == null) {
            return EMPTY;
        }
        LenientJson parsed = LenientJson.parse(json);
        Map<String, Object> tree = new LinkedHashMap<>(object(parsed.value()));
        boolean lostSection =
                tree.entrySet()
                        .removeIf(section ->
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

    /**
     * Marks the document as damaged, and recovers lost replication settings from the default
     * placement rule.
     */
    private ConfigDocument recovered(Bytes defaultRule) {
        Map<String, Object> rule =
                object(defaultRule == null ? null : LenientJson.parse(defaultRule).value());
        Object labels =
                rule.get("location_labels") instanceof List<?> keys
                        ? String.join(",", keys.stream().map(String::valueOf).toList())
                        : null;
        return orElse(MAX_REPLICAS, rule.get("count"))
                .orElse(ReplicationRows.LOCATION_LABELS, labels)
                .orElse(ReplicationRows.ISOLATION_LEVEL, rule.get("isolation_level"))
                .put(true, DAMAGED);
    }

    private ConfigDocument orElse(Row<?> row, Object value) {
        return row.range().contains(stored(row.names()))
                ? this
                : put(row.range().contains(value) ? value : null, row.names());
    }

    public Bytes encode() {
        return JsonTree.encode(tree);
    }

    /** Returns a setting's effective value: the stored value, or else the default. */
    public <T> T get(Row<T> row) {
        return row.type().fromJson().apply(json(row));
    }

    /** Returns a setting's effective value as a {@link JsonTree} value. */
    public Object json(Row<?> row) {
        // A default may depend on another setting, so computeIfAbsent would be recursive.
        Optional<Object> value = effective.get(row);
        if (value == null) {
            value = Optional.ofNullable(validated(row));
            effective.put(row, value);
        }
        return value.orElse(null);
    }

    private Object validated(Row<?> row) {
        Object value = stored(row.names());
        if (value != null && !row.range().contains(value)) {
            value = row.range().nearest().apply(value);
        }
        boolean unset =
                value == null
                        || (row.equals(ScheduleRows.SCHEDULERS_V2) && List.of().equals(value));
        return unset ? defaultJson(row) : value;
    }

    private Object defaultJson(Row<?> row) {
        boolean off =
                row.equals(ScheduleRows.SPLIT_SCATTER_SCHEDULE_LIMIT)
                        && clusterHas(PdRelease.Trait.SPLIT_SCATTER_OFF);
        return off ? 0L : row.defaultJson();
    }

    /** Returns whether a value is stored for the setting, even an invalid one. */
    public boolean isSet(Row<?> row) {
        return stored(row.names()) != null;
    }

    /** Returns a top-level section as it is stored, without validation; null if it is absent. */
    public Object section(String name) {
        return tree.get(name);
    }

    /** Replaces a top-level section without validation; null removes it. */
    public ConfigDocument withSection(String name, Object json) {
        return put(json, name);
    }

    private Object stored(String... path) {
        Object value = tree;
        for (String name : path) {
            value = value instanceof Map<?, ?> fields ? fields.get(name) : null;
        }
        return value;
    }

    private boolean isOutOfRange(Row<?> row) {
        Object value = stored(row.names());
        return value != null && !row.range().contains(value);
    }

    /**
     * Returns whether one of the {@link #problems} is cleared only by setting this setting again.
     * If so, callers must write the setting even when its effective value does not change.
     */
    public boolean needsCorrection(Row<?> row) {
        return isOutOfRange(row) || (row.equals(MAX_REPLICAS) && isDamaged());
    }

    private boolean isDamaged() {
        return tree.containsKey(DAMAGED);
    }

    /**
     * Returns whether the replication settings cannot be trusted, because one of them is stored
     * with an invalid value or the stored configuration is damaged.
     */
    public boolean replicationInDoubt() {
        return ConfigTable.rows().stream()
                .anyMatch(row -> row.path().startsWith("replication.") && needsCorrection(row));
    }

    /** Describes each invalid stored value and how to correct it. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (isDamaged()) {
            problems.add(
                    "the stored configuration record was damaged and settings may be"
                            + " lost: check them with 'pdctl config show all', then confirm the"
                            + " replica count with 'pdctl config set max-replicas N', which"
                            + " clears this warning");
        }
        for (Row<?> row : ConfigTable.rows()) {
            if (isOutOfRange(row)) {
                problems.add(
                        "%s is stored as %s but must be %s; %s is in effect until it is set again"
                                .formatted(
                                        row.path(),
                                        ValueRange.shown(stored(row.names())),
                                        row.range().description(),
                                        ValueRange.shown(json(row))));
            }
        }
        return problems;
    }

    /**
     * Returns a copy of this document with one setting changed.
     *
     * @throws ApiException if the value is outside the setting's range
     */
    public <T> ConfigDocument with(Row<T> row, T value) {
        return withJson(row, row.type().toJson().apply(value));
    }

    /** Like {@link #with}, for a {@link JsonTree} value; null unsets the setting. */
    public ConfigDocument withJson(Row<?> row, Object value) {
        if (value != null) {
            RangeValidator.check(row, value);
        }
        ConfigDocument changed = put(value, row.names());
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

    /** Returns all settings that scheduling reads. */
    public Settings settings() {
        if (settings == null) {
            settings = readSettings();
        }
        return settings;
    }

    private Settings readSettings() {
        Settings read = Settings.DEFAULTS;
        for (Setting setting : Setting.values()) {
            Row<?> row = ConfigTable.row(setting.path());
            if (isSet(row) || !Objects.equals(defaultJson(row), row.defaultJson())) {
                read = read.with(setting, get(row));
            }
        }
        return read;
    }

    /** Returns the cluster version, which is that of the oldest store. */
    public StoreVersion clusterVersion() {
        return StoreVersion.parse(get(ServerRows.CLUSTER_VERSION));
    }

    /** Returns whether the release of the cluster version has a trait. */
    public boolean clusterHas(PdRelease.Trait trait) {
        return PdRelease.parse(get(ServerRows.CLUSTER_VERSION))
                .filter(release -> release.has(trait))
                .isPresent();
    }

    public ConfigDocument withClusterVersion(StoreVersion version) {
        return with(ServerRows.CLUSTER_VERSION, version.toString());
    }

    /** The number of peers that may be added to and removed from a store per minute. */
    public record StoreLimit(double addPeer, double removePeer) {
        static StoreLimit fromJson(Object json) {
            Map<String, Object> rates = object(json);
            return new StoreLimit(
                    ((Number) rates.get(ADD_PEER)).doubleValue(),
                    ((Number) rates.get(REMOVE_PEER)).doubleValue());
        }

        /** Returns the limit as PD writes it. */
        public Map<String, Object> toJson() {
            Map<String, Object> rates = new LinkedHashMap<>();
            rates.put(ADD_PEER, addPeer);
            rates.put(REMOVE_PEER, removePeer);
            return rates;
        }
    }

    /** Returns the store's entry in {@code store-limit}, or null; see {@link StoreLimitConfig}. */
    public StoreLimit storeLimit(long storeId) {
        String id = Long.toUnsignedString(storeId);
        Object limit =
                ValueRange.nearestStoreLimit(id, object(stored(STORE_LIMIT.names())).get(id));
        return limit == null ? null : StoreLimit.fromJson(limit);
    }

    /** Sets a store's entry in {@code store-limit}; null removes the entry. */
    public ConfigDocument withStoreLimit(long storeId, StoreLimit limit) {
        return withStoreLimits(Collections.singletonMap(storeId, limit));
    }

    /** Like {@link #withStoreLimit} for many stores. Returns this document if nothing changes. */
    public ConfigDocument withStoreLimits(Map<Long, StoreLimit> limits) {
        Object before = Objects.requireNonNullElse(stored(STORE_LIMIT.names()), Map.of());
        Map<String, Object> all = new TreeMap<>(object(before));
        limits.forEach((storeId, limit) ->
                all.compute(
                        Long.toUnsignedString(storeId),
                        (id, old) -> limit == null ? null : checked(limit)));
        // Compare the encoded JSON, not the maps: a rate of 15.0 is parsed back as a Long, which
        // does not equal the Double.
        boolean unchanged =
                all.size() == object(before).size()
                        && JsonTree.encode(all).equals(JsonTree.encode(before));
        return unchanged ? this : put(all, STORE_LIMIT.names());
    }

    private static Map<String, Object> checked(StoreLimit limit) {
        Map<String, Object> fields = limit.toJson();
        fields.forEach(ValueRange.STORE_RATE::check);
        return fields;
    }
}
