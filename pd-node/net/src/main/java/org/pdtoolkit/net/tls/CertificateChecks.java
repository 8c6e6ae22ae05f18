package org.pdtoolkit.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Names the reasons for which a TLS handshake would reject a certificate. The checks only explain;
 * the JDK's trust manager decides.
 *
 * <p>Each result completes a sentence that starts with "the certificate".
 */
public final class CertificateChecks {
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

    /** Checks that every certificate of the chain is valid at {@code now}. */
    static Optional<String> validity(List<X509Certificate> chain, Instant now) {
        for (X509Certificate one : chain) {
            String who = one.equals(chain.get(0)) ? "" : "has an issuer, " + name(one) + ", that ";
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
        List<String> hosts = hosts(leaf);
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

    /** Checks that the chain leads to one of the CAs. */
    static Optional<String> issuer(List<X509Certificate> chain, List<X509Certificate> authorities) {
        if (verifiedChain(chain, authorities).stream().anyMatch(authorities::contains)) {
            return Optional.empty();
        }
        return Optional.of(
                "is not signed by a trusted CA: its issuer is "
                        + printable(chain.get(0).getIssuerX500Principal().getName())
                        + ", and the CA file has "
                        + String.join(
                                ", ",
                                authorities.stream().limit(3).map(CertificateChecks::name).toList())
                        + (authorities.size() > 3 ? " and others" : ""));
    }

    /**
     * Returns the certificates that a verifier would use, leaf first, up to a CA if there is one.
     * Of several CA certificates with the same key, as after a renewal, it takes the latest.
     */
    static List<X509Certificate> verifiedChain(
            List<X509Certificate> chain, List<X509Certificate> authorities) {

        List<X509Certificate> path = new ArrayList<>(List.of(chain.get(0)));
        while (!authorities.contains(path.get(path.size() - 1))) {
            X509Certificate child = path.get(path.size() - 1);
            Optional<X509Certificate> parent =
                    signer(child, authorities.stream())
                            .or(() -> signer(child, chain.stream().filter(c -> !path.contains(c))));
            if (parent.isEmpty()) {
                break;
            }
            path.add(parent.get());
        }
        return path;
    }

    /** Returns the earliest expiry in the {@link #verifiedChain}. */
    static Instant expiry(List<X509Certificate> chain, List<X509Certificate> authorities) {
        return verifiedChain(chain, authorities).stream()
                .map(one -> one.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static Optional<X509Certificate> signer(
            X509Certificate child, Stream<X509Certificate> candidates) {
        return candidates
                .filter(parent -> signs(parent, child))
                .max(Comparator.comparing(parent -> parent.getNotAfter().toInstant()));
    }

    private static boolean signs(X509Certificate parent, X509Certificate child) {
        if (!parent.getSubjectX500Principal().equals(child.getIssuerX500Principal())) {
            return false;
        }
        try {
            child.verify(parent.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the DNS names and IP addresses that the certificate is valid for. */
    public static List<String> hosts(X509Certificate leaf) {
        try {
            return HostNames.all(leaf).stream()
                    .filter(HostNames::isHost)
                    .map(name -> printable(name.get(1).toString()))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** Returns the subject, for messages. */
    static String name(X509Certificate certificate) {
        return printable(certificate.getSubjectX500Principal().getName());
    }

    /** Replaces control characters and limits the length, because a peer chooses these strings. */
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), 256)).replaceAll("\\p{C}", "?");
    }
}
