package org.pdtoolkit.cluster.replication;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.wire.JsonTree;

/**
 * Encodes the dr-auto-sync status in PD's stored format.
 *
 * <p>Source: {@code drAutoSyncStatus} in PD's {@code pkg/replication/replication_mode.go}.
 */
final class DrRecord {

    private static final String STORES = "available_stores";

    private static final String CONNECTED = "dr_connected";

    private DrRecord() {}

    /** Returns the stored status; empty if there is none or it cannot be read. */
    static Optional<DrStatus> of(Records records) {
        Bytes json = records.get(KeyPath.DR_STATE);
        try {
            return json == null ? Optional.empty() : Optional.of(decode(json));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static Bytes encode(DrStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("state", status.state().text());
        fields.put("state_id", status.id());
        String since = since(status.state());
        if (!since.isEmpty()) {
            fields.put(since, Instant.ofEpochMilli(status.sinceMillis()).toString());
        }
        if (!status.availableStores().isEmpty()) {
            fields.put(STORES, status.availableStores());
        }
        if (status.connected()) {
            fields.put(CONNECTED, true);
        }
        return JsonTree.encode(fields);
    }

    /**
     * Returns the name of the JSON field that holds the time at which this DR state began, or an
     * empty string if the state has no such field.
     */
    private static String since(DrState state) {
        return switch (state) {
            case ASYNC -> "async_start";
            case SYNC_RECOVER -> "recover_start";
            case SYNC, ASYNC_WAIT -> "";
        };
    }

    /**
     * Parses the stored JSON.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static DrStatus decode(Bytes json) {
        if (!(JsonTree.parse(json) instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException("the replication status is not a JSON object");
        }
        DrState state =
                DrState.of(String.valueOf(fields.get("state")))
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "unknown replication state " + fields.get("state")));
        long id = fields.get("state_id") instanceof Number number ? number.longValue() : 0;
        long since = fields.get(since(state)) instanceof String text ? millis(text) : 0;
        List<Long> stores = new ArrayList<>();
        if (fields.get(STORES) instanceof List<?> ids) {
            for (Object store : ids) {
                if (!(store instanceof Number storeId)) {
                    throw new IllegalArgumentException(
                            "invalid store id in available_stores: " + store);
                }
                stores.add(storeId.longValue());
            }
        }
        return new DrStatus(
                state,
                id,
                since,
                stores,
                state == DrState.ASYNC && Boolean.TRUE.equals(fields.get(CONNECTED)));
    }

    private static long millis(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("invalid start time: " + time, e);
        }
    }
}
