package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.ctl.client.Connection;

/** Reads the TiDB servers that have registered in PD's etcd. */
public final class TidbServers {
    private static final String TOPOLOGY = "/topology/tidb/";
    private static final String INFO = "/info";
    private static final String ALIVE = "/ttl";

    private static final Pattern HOST = Pattern.compile("[\\w.-]{1,253}|[\\p{XDigit}:.]{2,45}");

    private TidbServers() {}

    /**
     * Returns the status addresses of the running servers as {@code host:port}. A stopped server
     * keeps its record, but loses the leased key beside it.
     */
    public static List<String> statusAddresses(Connection connection) {
        Map<String, GcApi.Component> records = ComponentRecords.read(connection, TOPOLOGY);
        List<String> addresses = new ArrayList<>();
        records.forEach((key, value) -> {
            if (key.endsWith(INFO)
                    && records.containsKey(
                            key.substring(0, key.length() - INFO.length()) + ALIVE)) {
                address(value.ip(), value.statusPort()).ifPresent(addresses::add);
            }
        });
        return addresses;
    }

    /**
     * Joins an address. Any client can write a record, so only a plain host and port are accepted.
     */
    static Optional<String> address(String host, long port) {
        if (!HOST.matcher(host).matches() || port < 1 || port > 0xffff) {
            return Optional.empty();
        }
        return Optional.of((host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }
}
