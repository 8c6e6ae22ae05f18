package org.pdtoolkit.ctl.tidb;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.Component;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.GrpcCall;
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

    /** Returns the records under a prefix, by key. */
    static Map<String, Component> read(Connection connection, String prefix) {
        Route<List<Component>> route =
                GcApi.COMPONENTS.query("prefix=" + Keys.urlEncode(Bytes.utf8(prefix).toArray()));
        Map<String, Component> records = new TreeMap<>();
        List<Component> served =
                Cancellation.orElse(() -> new PdClient(connection).getLocal(WHAT, route), null);
        if (served != null) {
            served.forEach(record -> records.put(record.path(), record));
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

    private static Map<String, Component> range(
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
        Map<String, Component> records = new TreeMap<>();
        for (ProtoMessage pair :
                new GrpcCall(connection)
                        .askAny(WHAT, "etcdserverpb.KV/Range", request)
                        .messages(2)) {
            records.put(pair.text(1), Component.parse(pair.text(1), pair.text(5)));
        }
        return records;
    }
}
