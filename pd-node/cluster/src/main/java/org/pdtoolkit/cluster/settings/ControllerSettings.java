package org.pdtoolkit.cluster.settings;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.units.LastResult;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads and writes the configuration of the resource controller, which determines how TiDB servers
 * charge requests to resource groups. TiDB watches the record.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@link ApiException}, {@link
 * InvalidSettingException} or {@link PlacementException}.
 */
public final class ControllerSettings {
    /** The KV key that holds the resource controller configuration. TiDB servers watch it. */
    public static final Bytes KEY = KeyPath.RESOURCE_CONTROLLER;

    public static final String SECTION = "controller";

    private static final int ATTEMPTS = 5;

    private final LastResult<KeyValue, Map<String, Object>> shown =
            new LastResult<>(pair ->
                    Collections.unmodifiableMap(ConfigView.section(document(pair), SECTION)));

    private final PdKv kv;

    public ControllerSettings(PdKv kv) {
        this.kv = kv;
    }

    /** Returns the default settings as a {@link JsonTree} value. */
    public static Map<String, Object> defaults() {
        return ConfigView.section(ConfigDocument.EMPTY, SECTION);
    }

    /** Returns the current settings as a {@link JsonTree} value. */
    public CompletableFuture<Map<String, Object>> read() {
        return stored().thenApply(shown::of);
    }

    private CompletableFuture<KeyValue> stored() {
        return kv.read(Op.Range.of(KEY)).thenApply(found -> found.first());
    }

    public static ConfigDocument document(KeyValue pair) {
        return pair == null
                ? ConfigDocument.EMPTY
                : ConfigDocument.ofSection(SECTION, pair.value());
    }

    /**
     * Returns the last segment of a path, which must name a top-level controller setting.
     *
     * @throws ApiException if the name is unknown or nested
     */
    static String topLevel(List<String> path) {
        String name = path.getLast();
        List<String> found = ConfigItems.find(name, ConfigTable.section(SECTION));
        if (found.isEmpty()) {
            throw new ApiException(ConfigErrors.CONTROLLER_UNKNOWN, name);
        }
        if (found.size() > 1) {
            throw new ApiException(ConfigErrors.CONTROLLER_PART, name);
        }
        return name;
    }

    /**
     * Changes controller settings, given by name without a section prefix. Retries if the stored
     * configuration changes concurrently.
     */
    public CompletableFuture<Void> set(Map<String, Object> values) {
        return set(values, ATTEMPTS);
    }

    /**
     * Validates the values for {@link #set} without storing them.
     *
     * @throws ApiException if a name is unknown or a value is out of range
     * @throws InvalidSettingException if a value has the wrong type
     */
    static void check(Map<String, Object> values) {
        edited(ConfigDocument.EMPTY, values);
    }

    private static ConfigDocument edited(ConfigDocument from, Map<String, Object> values) {
        ConfigDocument document = from;
        for (Map.Entry<String, Object> one : values.entrySet()) {
            document = ConfigEdit.set(document, path(one), one.getValue());
        }
        return document;
    }

    /** Encodes the {@code controller} section of a configuration for storage under {@link #KEY}. */
    public static Bytes encode(ConfigDocument document) {
        return JsonTree.encode(ConfigView.section(document, SECTION));
    }

    private static List<String> path(Map.Entry<String, Object> one) {
        List<String> path = ConfigItems.find(one.getKey(), ConfigTable.section(SECTION));
        if (path.isEmpty() || !ConfigTable.isSetting(SECTION, path)) {
            throw new ApiException(ConfigErrors.ITEM_UNKNOWN, one.getKey());
        }
        return ConfigItems.below(SECTION, path);
    }

    private CompletableFuture<Void> set(Map<String, Object> values, int attempts) {
        if (attempts == 0) {
            return CompletableFuture.failedFuture(
                    new PlacementException(
                            PlacementError.TXN_CONFLICT,
                            "the controller settings are being changed concurrently; retry"));
        }
        return stored().thenCompose(pair -> write(pair, edited(document(pair), values)))
                .thenCompose(result ->
                        result.succeeded()
                                ? CompletableFuture.completedFuture(null)
                                : set(values, attempts - 1));
    }

    private CompletableFuture<OpResult.Txn> write(KeyValue seen, ConfigDocument document) {
        long revision = seen == null ? 0 : seen.modRevision();
        return kv.write(
                Op.Txn.when(
                        List.of(Compare.modRevision(KEY, revision)),
                        List.of(Op.Put.of(KEY, encode(document)))));
    }
}
