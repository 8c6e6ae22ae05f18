package org.pdtoolkit.cluster.keyspace;

import java.util.List;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.SettingForm;
import org.pdtoolkit.placement.Records;

/**
 * The cluster's settings that keyspaces are created by.
 *
 * @param waits whether a new keyspace is there only when regions have been split at its ends
 * @param timeoutMillis how long that may take
 * @param intervalMillis how often it is looked at
 * @param kind of the keys that count
 * @param preAlloc names of the keyspaces that a new leader creates if they do not exist
 */
record KeyspaceSettings(
        boolean waits,
        long timeoutMillis,
        long intervalMillis,
        KeyspaceBounds.Kind kind,
        List<String> preAlloc) {
    private static final String SECTION = "keyspace";
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final long INTERVAL_MILLIS = 50;

    static KeyspaceSettings of(Records records) {
        ConfigDocument config = ConfigDocument.of(records);
        return new KeyspaceSettings(
                !Boolean.FALSE.equals(config.get(SECTION, "wait-region-split")),
                millis(config.get(SECTION, "wait-region-split-timeout"), TIMEOUT_MILLIS),
                Math.max(
                        1,
                        millis(
                                config.get(SECTION, "check-region-split-interval"),
                                INTERVAL_MILLIS)),
                KeyspaceBounds.Kind.named(String.valueOf(config.get("pd-server", "key-type"))),
                config.get(SECTION, "pre-alloc") instanceof List<?> names
                        ? names.stream().map(String::valueOf).toList()
                        : List.of());
    }

    private static long millis(Object value, long standard) {
        try {
            return value instanceof String text ? SettingForm.millis(text) : standard;
        } catch (IllegalArgumentException e) {
            return standard;
        }
    }
}
