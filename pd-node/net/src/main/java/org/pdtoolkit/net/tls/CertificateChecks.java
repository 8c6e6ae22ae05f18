package org.pdtoolkit.net.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.units.CertificateChains;

/**
 * Names the reasons for which a TLS handshake would reject a certificate. The checks only explain;
 * the JDK's trust manager decides.
 *
 * <p>Each result completes a sentence that starts with "the certificate".
 */
final class CertificateChecks {
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** An extended key usage. */
    enum Usage {
        SERVER("serverAuth", "1.3.6.1.5.5.7.3.1", "accept"),
        CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2", "open");

        private final String label;
        private final String id;
        private final String verb;

        Usage(String label, String id, String verb) {
            this.label = label;
            this.id = id;
            this.verb = verb;
        }
    }

    private CertificateChecks() {}

    /** Checks that the certificate and its issuers are valid at {@code now}. */
    static Optional<String> validity(
            List<X509Certificate> chain, List<X509Certificate> authorities, Instant now) {
        for (X509Certificate one : CertificateChains.path(chain, authorities)) {
            String who =
                    one.equals(chain.get(0))
                            ? ""
                            : "has an issuer, " + CertificateChains.subject(one) + ", that ";
            Instant from = one.getNotBefore().toInstant();
            Instant until = one.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                return Optional.of(who + "expired at " + until);
            }
            if (now.isBefore(from)) {
                return Optional.of(who + "is not valid before " + from + " (check the clocks)");
            }
        }
        return Optional.empty();
    }

    /** Checks the extended key usage. A certificate without the extension allows every usage. */
    static Optional<String> usage(X509Certificate leaf, Usage usage) {
        try {
            List<String> allowed = leaf.getExtendedKeyUsage();
            if (allowed == null || allowed.contains(usage.id) || allowed.contains(ANY_USAGE)) {
                return Optional.empty();
            }
        } catch (CertificateParsingException e) {
            return Optional.of("has an unreadable extended key usage");
        }
        return Optional.of(
                "lacks the extended key usage "
                        + usage.label
                        + ", so it cannot "
                        + usage.verb
                        + " connections");
    }

    /** Checks that a subject alternative name matches {@code host}. */
    static Optional<String> host(X509Certificate leaf, String host) {
        List<String> hosts = CertificateChains.hosts(leaf);
        if (hosts.isEmpty()) {
            return Optional.of("has no subject alternative name (SAN) and needs one for " + host);
        }
        try {
            if (HostNames.include(leaf, host)) {
                return Optional.empty();
            }
        } catch (CertificateParsingException e) {
            return Optional.of("has unreadable subject alternative names");
        }
        return Optional.of("is not valid for " + host + ", only for " + String.join(", ", hosts));
    }

    /** Checks the key usage. A certificate without the extension allows every usage. */
    static Optional<String> signature(X509Certificate leaf) {
        return CertificateChains.lacksDigitalSignature(leaf)
                ? Optional.of(
                        "lacks the key usage digitalSignature, so members and pdctl refuse it")
                : Optional.empty();
    }

    /** Checks that the chain leads to one of the CAs. */
    static Optional<String> issuer(List<X509Certificate> chain, List<X509Certificate> authorities) {
        if (CertificateChains.isSigned(chain, authorities)) {
            return Optional.empty();
        }
        return Optional.of(
                "is not signed by a trusted CA: its issuer is "
                        + CertificateChains.issuer(chain.get(0))
                        + ", and the CA file has "
                        + String.join(
                                ", ",
                                authorities.stream()
                                        .limit(3)
                                        .map(CertificateChains::subject)
                                        .toList())
                        + (authorities.size() > 3 ? " and others" : ""));
    }
}
