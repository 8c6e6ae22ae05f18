package org.pdtoolkit.cluster.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.JsonTree;

/**
 * Loads the maintenance record of each store. A record applies until it is deleted, so an expiry
 * takes effect only once every later PD leader will see it too.
 */
public final class MaintenanceRecords implements RecordReader {

    @Override
    public List<String> paths() {
        return List.of(KeyPath.STORE_MAINTENANCE);
    }

    @Override
    public void validate(String path, Bytes value) {
        decode(value);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            Bytes stored = records.get(path);
            Maintenance maintenance = null;
            try {
                maintenance = stored == null ? null : decode(stored);
            } catch (IllegalArgumentException e) {
                into.cluster().failures().invalidRecord(path, e.getMessage());
            }
            into.maintenance().set(storeId(path), maintenance);
        }
    }

    /** Adds deletes for the records that have expired or whose store is gone. */
    static void removeObsolete(Cluster cluster, Records records, Change.Writes writes) {
        for (String path : records.under(KeyPath.STORE_MAINTENANCE).keySet()) {
            Store store = cluster.stores().get(storeId(path));
            if (store == null
                    || store.removed()
                    || (store.inMaintenance() && expired(cluster, store.maintenance()))) {
                writes.delete(path);
            }
        }
    }

    private static boolean expired(Cluster cluster, Maintenance maintenance) {
        return maintenance.expiresMillis() <= cluster.unixMillis();
    }

    /** Returns the store id in a path, or 0, which no store has, if the path is malformed. */
    private static long storeId(String path) {
        try {
            long id = Long.parseUnsignedLong(path.substring(KeyPath.STORE_MAINTENANCE.length()));
            return path.equals(KeyPath.storeMaintenancePath(id)) ? id : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Decodes records, given by path, and returns them by store id. Skips invalid ones. */
    public static Map<Long, Maintenance> decodeAll(Map<String, Bytes> records) {
        Map<Long, Maintenance> found = new LinkedHashMap<>();
        for (Map.Entry<String, Bytes> record : records.entrySet()) {
            try {
                found.put(storeId(record.getKey()), decode(record.getValue()));
            } catch (IllegalArgumentException invalid) {
                // The reader reports an invalid record, which has no effect.
            }
        }
        return found;
    }

    static Bytes encode(Maintenance maintenance) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("since_ms", maintenance.sinceMillis());
        json.put("expires_ms", maintenance.expiresMillis());
        json.put("who", maintenance.who());
        json.put("start_timestamp", maintenance.startSeconds());
        if (maintenance.holdsAsync()) {
            json.put("holds_async", true);
        }
        return JsonTree.encode(json);
    }

    private static Maintenance decode(Bytes stored) {
        if (JsonTree.parse(stored) instanceof Map<?, ?> json
                && json.get("since_ms") instanceof Long since
                && json.get("expires_ms") instanceof Long expires
                && json.get("who") instanceof String who
                && json.get("start_timestamp") instanceof Long start) {
            return new Maintenance(
                    since, expires, who, start, Boolean.TRUE.equals(json.get("holds_async")));
        }
        throw new IllegalArgumentException(
                "expected a JSON object with since_ms, expires_ms, who and start_timestamp");
    }
}
