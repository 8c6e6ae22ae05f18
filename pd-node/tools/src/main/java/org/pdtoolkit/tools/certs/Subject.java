package org.pdtoolkit.tools.certs;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The owner of a new certificate, as given on the command line.
 *
 * @param name the common name, which also names the files
 * @param hosts the subject alternative names; empty for a client
 */
record Subject(Kind kind, String name, List<String> hosts) {
    /** The kind of program that uses the certificate. */
    enum Kind {
        MEMBER,
        SERVER,
        CLIENT
    }

    /** RFC 5280 limits a common name to 64 characters. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

    private static final Pattern HOST =
            Pattern.compile("(\\*\\.)?([a-z0-9_][a-z0-9_-]{0,62}\\.)*[a-z0-9_][a-z0-9_-]{0,62}");
    private static final int HOST_CHARS_MAX = 253;

    /**
     * Parses {@code NAME} for a client, and {@code NAME=HOST[,HOST...]} otherwise.
     *
     * @throws IllegalArgumentException if the argument is invalid
     */
    static Subject parse(Kind kind, String argument) {
        if (kind == Kind.CLIENT) {
            return new Subject(kind, checkName(argument), List.of());
        }
        String[] parts = argument.split("=", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException(
                    quote(argument)
                            + " names no host; expected NAME=HOST[,HOST...], such as"
                            + " pd1=10.0.1.11");
        }
        Set<String> hosts = new LinkedHashSet<>();
        for (String host : parts[1].split(",", -1)) {
            hosts.add(checkHost(host.strip().toLowerCase(Locale.ROOT)));
        }
        hosts.addAll(List.of("localhost", "127.0.0.1"));
        return new Subject(kind, checkName(parts[0]), new ArrayList<>(hosts));
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches() && !name.endsWith("-key");
    }

    /** Returns the name, or throws {@link IllegalArgumentException} if it is invalid. */
    static String checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "invalid name "
                            + quote(name)
                            + ": expected up to 64 letters, digits and . _ @ -, starting with a"
                            + " letter or digit and not ending in -key");
        }
        return name;
    }

    /** Returns whether the host is an IP address without brackets or a zone. */
    static boolean isAddress(String host) {
        return host.matches("[0-9a-f:.]+")
                && (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host));
    }

    private static String checkHost(String host) {
        boolean brackets = host.startsWith("[") && host.endsWith("]");
        String address = brackets ? host.substring(1, host.length() - 1) : host;
        if (isAddress(address)) {
            if (address.matches("[0:.]+")) {
                throw new IllegalArgumentException(
                        "invalid host "
                                + quote(host)
                                + ": expected the address that clients connect to, not the"
                                + " address to listen on");
            }
            return address;
        }
        // A name of digits and dots is a mistyped IP address.
        if (host.length() > HOST_CHARS_MAX
                || !HOST.matcher(host).matches()
                || host.matches("[0-9.]+")) {
            throw new IllegalArgumentException(
                    "invalid host "
                            + quote(host)
                            + ": expected a DNS name or an IP address, without scheme and port");
        }
        return host;
    }

    private static String quote(String text) {
        return "'" + text.replaceAll("\\p{C}", "?") + "'";
    }
}
