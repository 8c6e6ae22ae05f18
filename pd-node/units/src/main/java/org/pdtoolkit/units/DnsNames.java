package org.pdtoolkit.units;

import java.net.IDN;

/** Compares host names with the names in a certificate, as Go does. */
public final class DnsNames {
    private DnsNames() {}

    /** Returns a host without a final dot, which is no part of the name in a certificate. */
    public static String withoutFinalDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Returns whether a certificate's DNS name covers a host. A leading wildcard is one label. */
    public static boolean matches(String certified, String host) {
        String name = withoutFinalDot(host);
        int dot = name.indexOf('.');
        return certified.equalsIgnoreCase(name)
                || (dot > 0 && certified.equalsIgnoreCase("*" + name.substring(dot)));
    }

    /**
     * Returns whether the JDK rejects every certificate for a host, because the name is no valid
     * TLS server name. Containers have such names, with an underscore. The caller must then verify
     * the chain, and check the name with {@link #matches}.
     */
    public static boolean isRejectedByJdk(String host) {
        if (host == null || host.contains(":")) {
            return false;
        }
        try {
            return IDN.toASCII(withoutFinalDot(host), IDN.USE_STD3_ASCII_RULES).isEmpty();
        } catch (IllegalArgumentException invalid) {
            return true;
        }
    }
}
