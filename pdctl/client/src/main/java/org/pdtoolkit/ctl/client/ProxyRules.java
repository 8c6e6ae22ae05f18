package org.pdtoolkit.ctl.client;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;

/**
 * Chooses the proxy for an endpoint from {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code
 * NO_PROXY}, by the rules of Go's HTTP client, which pd-ctl uses. No name is resolved.
 */
final class ProxyRules {
    private ProxyRules() {}

    /** Returns the proxy for an endpoint, or {@code null} for a direct connection. */
    static ProxyServer proxyFor(Endpoint endpoint, Map<String, String> environment) {
        String variable = endpoint.secure() ? "HTTPS_PROXY" : "HTTP_PROXY";
        String url = value(environment, variable);
        if (url.isEmpty()) {
            return null;
        }
        String host = endpoint.host().toLowerCase(Locale.ROOT);
        InetAddress address = literal(host);
        if (isLoopback(endpoint)) {
            return null;
        }
        for (String entry :
                value(environment, "NO_PROXY").toLowerCase(Locale.ROOT).split(",", -1)) {
            if (!entry.isBlank() && matches(entry.strip(), host, address, endpoint.port())) {
                return null;
            }
        }
        return ProxyServer.parse(variable, url);
    }

    /** Returns whether the host is localhost or a loopback address. Resolves no name. */
    static boolean isLoopback(Endpoint endpoint) {
        String host = endpoint.host().toLowerCase(Locale.ROOT);
        InetAddress address = literal(host);
        return host.equals("localhost") || address != null && address.isLoopbackAddress();
    }

    private static String value(Map<String, String> environment, String name) {
        String upper = environment.getOrDefault(name, "");
        return upper.isEmpty()
                ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "")
                : upper;
    }

    /** Matches {@code *}, a CIDR block, or an address or a domain with an optional port. */
    private static boolean matches(String entry, String host, InetAddress address, int port) {
        if (entry.equals("*")) {
            return true;
        }
        if (entry.matches("[^/]+/\\d{1,3}")) {
            String[] block = entry.split("/", 2);
            return contains(literal(block[0]), Integer.parseInt(block[1]), address);
        }
        String name = entry;
        if (entry.matches("(\\[.*]|[^:]*):\\d+")) {
            int colon = entry.lastIndexOf(':');
            if (!entry.substring(colon + 1).equals(Integer.toString(port))) {
                return false;
            }
            name = entry.substring(0, colon);
        }
        InetAddress listed = literal(name.replaceAll("[\\[\\]]", ""));
        if (listed != null || address != null) {
            return listed != null && listed.equals(address);
        }
        name = name.startsWith("*.") ? name.substring(1) : name;
        return name.startsWith(".")
                ? host.endsWith(name)
                : host.equals(name) || host.endsWith("." + name);
    }

    private static boolean contains(InetAddress network, int prefixBits, InetAddress address) {
        if (network == null
                || address == null
                || network.getAddress().length != address.getAddress().length) {
            return false;
        }
        BigInteger difference =
                new BigInteger(1, network.getAddress())
                        .xor(new BigInteger(1, address.getAddress()));
        return difference.bitLength() <= Byte.SIZE * address.getAddress().length - prefixBits;
    }

    /** Parses an IP address. Returns {@code null} for a name. */
    static InetAddress literal(String host) {
        boolean v6 = host.contains(":");
        if (!v6 && !host.matches("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}")) {
            return null;
        }
        try {
            return InetAddress.getByName(v6 ? "[" + host + "]" : host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
