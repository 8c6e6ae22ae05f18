package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Restrictions on a TLS connection in addition to a certificate signed by a trusted CA.
 *
 * @param protocols allowed TLS versions by their JDK names; at least one
 * @param cipherSuites allowed TLS 1.2 suites by their JDK names; empty for the JDK's defaults
 * @param names allowed common names of the peer certificate; empty allows any
 * @param hosts the peer certificate must be valid for one of these names or addresses; empty allows
 *     any
 * @param revoked revocation list for client certificates
 */
public record TlsRules(
        List<String> protocols,
        List<String> cipherSuites,
        Set<String> names,
        Set<String> hosts,
        Optional<Path> revoked) {
    private static final String TLS_1_3 = "TLSv1.3";
    private static final String TLS_1_2 = "TLSv1.2";

    /** The defaults: TLS 1.2 and 1.3 without further restrictions. */
    public static final TlsRules NONE =
            new TlsRules(
                    List.of(TLS_1_3, TLS_1_2), List.of(), Set.of(), Set.of(), Optional.empty());

    public TlsRules {
        protocols = List.copyOf(protocols);
        cipherSuites = List.copyOf(cipherSuites);
        names = Set.copyOf(names);
        hosts = Set.copyOf(hosts);
    }

    /** Returns a copy with the same versions and cipher suites, but no certificate restrictions. */
    public TlsRules ofTransport() {
        return new TlsRules(protocols, cipherSuites, Set.of(), Set.of(), Optional.empty());
    }

    String[] protocolNames() {
        return protocols.toArray(String[]::new);
    }

    /**
     * Returns the suites to offer, or {@code null} for the JDK's defaults. As in Go, the TLS 1.3
     * suites are not configurable and are always included if TLS 1.3 is enabled.
     */
    List<String> suites() {
        if (cipherSuites.isEmpty()) {
            return null;
        }
        return protocols.contains(TLS_1_3)
                ? CipherSuites.withTls13Suites(cipherSuites)
                : cipherSuites;
    }
}
