package org.pdtoolkit.ctl.tidb;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.keys.Keys;

/**
 * Reads the records of TiDB, TiCDC and BR in PD's etcd, from any member and without a quorum.
 * pd-node serves their harmless fields to every role. From other servers, this class never requests
 * a value that can hold a password.
 */
final class ComponentRecords {
    static final String CHANGEFEEDS = "/tidb/cdc/";
    static final String LOG_BACKUPS = "/tidb/br-stream/info/";
    static final String STATUS = "/changefeed/status/";

    private static final int KEYS_MAX = 16_384;
    private static final String WHAT = "get the records of TiDB and its tools";

    private ComponentRecords() {}

    /**
     * Returns the records under a prefix as JSON objects, by key. A record without a value is null.
     */
    static Map<String, Object> read(Connection connection, String prefix) {
        String path =
                "/pd/api/v1/component-records?prefix="
                        + Keys.urlEncode(Bytes.utf8(prefix).toArray());
        Map<String, Object> records = new TreeMap<>();
        Object served =
                Cancellation.orElse(
                        () -> Json.parse(new PdClient(connection).getLocal(WHAT, path).body()),
                        null);
        if (served instanceof List<?> list) {
            list.forEach(record -> records.put(Json.text(record, "path"), record));
        } else if (prefix.equals(CHANGEFEEDS)) {
            range(connection, prefix, true).keySet().stream()
                    .filter(key -> key.contains(STATUS))
                    .map(key -> key.substring(0, key.indexOf(STATUS)) + STATUS)
                    .distinct()
                    .forEach(statuses -> records.putAll(range(connection, statuses, false)));
        } else {
            records.putAll(range(connection, prefix, prefix.equals(LOG_BACKUPS)));
        }
        records.keySet().removeIf(key -> !key.startsWith(prefix));
        return records;
    }

    private static Map<String, Object> range(
            Connection connection, String prefix, boolean keysOnly) {
        ProtoMessage request =
                new ProtoMessage()
                        .with(1, prefix)
                        .with(2, Bytes.utf8(prefix).prefixEnd().toArray());
        // A bundle finds a response by its request, and older bundles have this one without
        // options.
        if (!prefix.endsWith(GcHolders.MIN_START_TS)) {
            request = request.with(3, KEYS_MAX).with(7, 1).with(8, keysOnly ? 1 : 0);
        }
        Map<String, Object> records = new TreeMap<>();
        for (ProtoMessage pair :
                new GrpcCall(connection)
                        .askAny(WHAT, "etcdserverpb.KV/Range", request)
                        .messages(2)) {
            String value = pair.text(5);
            records.put(
                    pair.text(1),
                    value.matches("[1-9]\\d{0,17}")
                            ? Map.of("start_ts", new JsonNumber(value))
                            : Cancellation.orElse(() -> Json.parse(value), null));
        }
        return records;
    }
}
