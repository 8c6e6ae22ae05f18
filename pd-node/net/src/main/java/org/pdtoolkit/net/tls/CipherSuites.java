package org.pdtoolkit.net.tls;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Maps the Go cipher suite names in etcd's configuration to the JVM's names. */
public final class CipherSuites {
    /** Matches TLS 1.3 suites, whose names have no key exchange part. */
    private static final Pattern OF_TLS_1_3 = Pattern.compile("TLS_(AES|CHACHA20)_.*");

    /** Matches the suites that Go supports. A JVM may disable some of them as too weak. */
    private static final Pattern KNOWN =
            Pattern.compile(
                    "TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH"
                            + "_(RC4_128_SHA|3DES_EDE_CBC_SHA|AES_(128|256)_CBC_SHA"
                            + "|AES_128_(CBC|GCM)_SHA256|AES_256_GCM_SHA384)"
                            + "|TLS_ECDHE_(RSA|ECDSA)_WITH_CHACHA20_POLY1305(_SHA256)?"
                            + "|TLS_(AES_128_GCM_SHA256|AES_256_GCM_SHA384"
                            + "|CHACHA20_POLY1305_SHA256)");

    private CipherSuites() {}

    /** Returns whether Go, and therefore etcd, accepts this suite name. */
    public static boolean isKnown(String name) {
        return KNOWN.matcher(name).matches();
    }

    /**
     * Converts Go cipher suite names to the JVM's names, dropping the suites that the JVM does not
     * support with TLS 1.2.
     */
    public static List<String> usable(List<String> names) {
        List<String> supported = names.isEmpty() ? List.of() : supported();
        return names.stream()
                .map(name -> name.endsWith("_POLY1305") ? name + "_SHA256" : name)
                .filter(name -> supported.contains(name) && !isOfTls13(name))
                .toList();
    }

    static List<String> withTls13Suites(List<String> names) {
        return Stream.concat(supported().stream().filter(CipherSuites::isOfTls13), names.stream())
                .toList();
    }

    public static boolean isOfTls13(String name) {
        return OF_TLS_1_3.matcher(name).matches();
    }

    private static List<String> supported() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            // An empty array keeps the JDK from loading the system trust store.
            context.init(null, new TrustManager[0], null);
            return new ArrayList<>(
                    Arrays.asList(context.getSupportedSSLParameters().getCipherSuites()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }
}
