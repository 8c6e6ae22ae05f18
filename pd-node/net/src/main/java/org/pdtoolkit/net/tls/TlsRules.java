package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one side of a connection demands beyond a certificate that its authority has signed.
 *
 * @param protocols versions of TLS in Java's names, at least one
 * @param cipherSuites for TLS 1.2 in Java's names; empty for those that Java prefers
 * @param names common names, one of which the other side's certificate must have; empty for any
 * @param hosts names and addresses, for one of which it must be issued; empty for any
 * @param revoked list of certificates that clients may show no more
 */
public record TlsRules(
        List<String> protocols,
        List<String> cipherSuites,
        Set<String> names,
        Set<String> hosts,
        Optional<Path> revoked) {
    private static final String TLS_1_3 = "TLSv1.3";
    private static final String TLS_1_2 = "TLSv1.2";

    /** Nothing more. */
    public static final TlsRules NONE =
            new TlsRules(
                    List.of(TLS_1_3, TLS_1_2), List.of(), Set.of(), Set.of(), Optional.empty());

    public TlsRules {
        protocols = List.copyOf(protocols);
        cipherSuites = List.copyOf(cipherSuites);
        names = Set.copyOf(names);
        hosts = Set.copyOf(hosts);
    }

    /** The same versions and cipher suites, and no demands on the certificate. */
    public TlsRules ofTransport() {
        return new TlsRules(protocols, cipherSuites, Set.of(), Set.of(), Optional.empty());
    }

    String[] protocolNames() {
        return protocols.toArray(String[]::new);
    }

    /**
     * All suites to offer, or {@code null} for Java's own choice. Those of TLS 1.3 are always among
     * them, as in Go: its few suites are no matter of choice.
     */
    List<String> suites() {
        if (cipherSuites.isEmpty()) {
            return null;
        }
        return protocols.contains(TLS_1_3)
                ? CipherSuites.withThoseOfTls13(cipherSuites)
                : cipherSuites;
    }
}
