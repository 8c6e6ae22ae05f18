package org.pdtoolkit.pdapi.storeconfig;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives the address of a store's status server from the addresses that the store registered. */
final class StatusAddress {
    private static final int LENGTH_MAX = 260;
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]*):(\\d{1,5})");
    private static final Pattern UNSPECIFIED = Pattern.compile("|0\\.0\\.0\\.0|\\[::]");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[::1]");

    private StatusAddress() {}

    /**
     * Returns the status server's {@code host:port}. By default TiKV advertises its listen address,
     * which may have a wildcard or loopback host. As in PD, such a host is replaced with the host
     * of the store's main address.
     *
     * @throws IllegalArgumentException if the status address is not a host and a port
     */
    static String of(String statusAddress, String storeAddress) {
        Matcher status = HOST_AND_PORT.matcher(statusAddress);
        if (statusAddress.length() > LENGTH_MAX || !status.matches()) {
            throw new IllegalArgumentException("invalid status address: expected host:port");
        }
        String host = status.group(1);
        Matcher store = HOST_AND_PORT.matcher(storeAddress);
        if (isLocal(host) && store.matches() && !isLocal(store.group(1))) {
            host = store.group(1);
        } else if (UNSPECIFIED.matcher(host).matches()) {
            host = "127.0.0.1";
        }
        return host + ":" + status.group(2);
    }

    private static boolean isLocal(String host) {
        return UNSPECIFIED.matcher(host).matches() || LOOPBACK.matcher(host).matches();
    }
}
