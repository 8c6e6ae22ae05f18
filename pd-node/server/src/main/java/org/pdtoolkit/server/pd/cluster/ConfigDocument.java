package org.pdtoolkit.server.pd.cluster;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.server.rest.JsonTree;

/**
 * The record {@link Records#CONFIG}: PD's settings as JSON, by section and name. What is not in it
 * has its standard value, and what is in it and unknown here stays.
 *
 * <p>Thread: safe, immutable.
 */
public final class ConfigDocument {
    private static final String SCHEDULE = "schedule";
    private static final String STORE_LIMIT = "store-limit";
    private static final String ADD_PEER = "add-peer";
    private static final String REMOVE_PEER = "remove-peer";

    private final Map<String, Object> tree;

    private ConfigDocument(Map<String, Object> tree) {
        this.tree = tree;
    }

    /**
     * @throws IllegalArgumentException the record cannot be read
     */
    public static ConfigDocument of(Records records) {
        Bytes json = records.get(Records.CONFIG);
        return new ConfigDocument(json == null ? Map.of() : object(JsonTree.parse(json)));
    }

    public Bytes encode() {
        return JsonTree.encode(tree);
    }

    /** A value in the form of {@link JsonTree}; null when it is not there. */
    public Object get(String... path) {
        Object value = tree;
        for (String name : path) {
            value = value instanceof Map<?, ?> fields ? fields.get(name) : null;
        }
        return value;
    }

    /**
     * @param value in the form of {@link JsonTree}; null takes the name out
     */
    public ConfigDocument with(Object value, String... path) {
        return new ConfigDocument(set(tree, value, path));
    }

    private static Map<String, Object> set(Map<String, Object> from, Object value, String... path) {
        Map<String, Object> changed = new LinkedHashMap<>(from);
        if (path.length > 1) {
            Object inner = from.get(path[0]);
            Map<String, Object> fields = inner instanceof Map<?, ?> ? object(inner) : Map.of();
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
        if (value instanceof Map<?, ?> fields) {
            return (Map<String, Object>) fields;
        }
        throw new IllegalArgumentException("expected an object, got " + value);
    }

    /** Sets one setting in PD's form. */
    public ConfigDocument with(Setting setting, Object value) {
        return with(SettingForm.toJson(setting, value), setting.path().split("\\."));
    }

    /**
     * All settings that scheduling knows.
     *
     * @throws IllegalArgumentException one has a value of another kind
     */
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
        return get(SCHEDULE, STORE_LIMIT, Long.toUnsignedString(storeId)) instanceof Map<?, ?> limit
                ? new StoreLimit(number(limit.get(ADD_PEER)), number(limit.get(REMOVE_PEER)))
                : null;
    }

    /**
     * @param limit null: as all others
     */
    public ConfigDocument withStoreLimit(long storeId, StoreLimit limit) {
        Map<String, Object> fields = null;
        if (limit != null) {
            fields = new LinkedHashMap<>();
            fields.put(ADD_PEER, limit.addPeer());
            fields.put(REMOVE_PEER, limit.removePeer());
        }
        return with(fields, SCHEDULE, STORE_LIMIT, Long.toUnsignedString(storeId));
    }

    /** Lets {@code limits} follow. */
    void applyTo(StoreLimits limits) {
        if (get(SCHEDULE, STORE_LIMIT) instanceof Map<?, ?> stores) {
            for (Object key : stores.keySet()) {
                long id = Long.parseUnsignedLong((String) key);
                StoreLimit limit = storeLimit(id);
                limits.rate(id, StoreLimits.Change.ADD_PEER, limit.addPeer());
                limits.rate(id, StoreLimits.Change.REMOVE_PEER, limit.removePeer());
            }
        }
    }

    private static double number(Object value) {
        return value instanceof Number number ? number.doubleValue() : 0;
    }
}
