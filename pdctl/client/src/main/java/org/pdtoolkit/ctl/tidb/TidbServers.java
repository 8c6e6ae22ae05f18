package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Reads the TiDB servers that have registered in PD's etcd. */
public final class TidbServers {
    private static final String TOPOLOGY = "/topology/tidb/";
    private static final String INFO = "/info";
    private static final String ALIVE = "/ttl";
    private static final int KEYS_MAX = 4_096;
    private static final Pattern HOST = Pattern.compile("[\\w.-]{1,253}|[\\p{XDigit}:.]{2,45}");

    private TidbServers() {}

    /**
     * Returns the status addresses of the running servers as {@code host:port}. A stopped server
     * keeps its record, but loses the leased key beside it.
     */
    public static List<String> statusAddresses(Connection connection) {
        Map<String, String> records = read(connection, TOPOLOGY);
        List<String> addresses = new ArrayList<>();
        records.forEach(
                (key, value) -> {
                    if (key.endsWith(INFO)
                            && records.containsKey(
                                    key.substring(0, key.length() - INFO.length()) + ALIVE)) {
                        statusAddress(value).ifPresent(addresses::add);
                    }
                });
        return addresses;
    }

    /** Parses a record. Any client can write one, so only a plain host and port are accepted. */
    private static Optional<String> statusAddress(String record) {
        Object info = Cancellation.orElse(() -> Json.parse(record), null);
        String host = Json.text(info, "ip");
        long port = JsonNumbers.unsigned(info, "status_port");
        if (!HOST.matcher(host).matches() || port < 1 || port > 0xffff) {
            return Optional.empty();
        }
        return Optional.of((host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    /** Reads the keys with a prefix from any member, which needs no quorum. */
    private static Map<String, String> read(Connection connection, String prefix) {
        ProtoMessage request =
                new ProtoMessage()
                        .with(1, prefix)
                        .with(2, Bytes.utf8(prefix).prefixEnd().toArray())
                        .with(3, KEYS_MAX)
                        .with(7, 1);
        Map<String, String> records = new TreeMap<>();
        new GrpcCall(connection)
                .askAny("find the TiDB servers", "etcdserverpb.KV/Range", request)
                .messages(2)
                .forEach(pair -> records.put(pair.text(1), pair.text(5)));
        return records;
    }
}
