package org.pdtoolkit.units;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Follows a certificate to its CA, for the members and for pdctl. Validates only signatures. */
public final class CertificateChains {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final int TEXT_MAX = 256;

    private CertificateChains() {}

    /**
     * Returns the certificates that a verifier would use, leaf first. Of several CA certificates
     * with the same key, as after a renewal, it takes the latest. It continues from an intermediate
     * in the CA file to its root, because OpenSSL, and thus TiKV, does.
     */
    public static List<X509Certificate> path(
            List<X509Certificate> chain, List<X509Certificate> authorities) {
        List<X509Certificate> path = new ArrayList<>(List.of(chain.get(0)));
        while (true) {
            X509Certificate child = path.getLast();
            boolean trusted = authorities.contains(child);
            if (trusted && child.getSubjectX500Principal().equals(child.getIssuerX500Principal())) {
                return path;
            }
            Optional<X509Certificate> parent = signer(path, authorities.stream());
            if (parent.isEmpty() && !trusted) {
                parent = signer(path, chain.stream().filter(one -> one.getBasicConstraints() >= 0));
            }
            if (parent.isEmpty()) {
                return path;
            }
            path.add(parent.get());
        }
    }

    /** Returns whether the chain leads to one of the CAs. */
    public static boolean isSigned(List<X509Certificate> chain, List<X509Certificate> authorities) {
        return path(chain, authorities).stream().anyMatch(authorities::contains);
    }

    /** Returns the certificate of the {@link #path} that expires first. */
    public static X509Certificate firstToExpire(
            List<X509Certificate> chain, List<X509Certificate> authorities) {
        return path(chain, authorities).stream()
                .min(Comparator.comparing(CertificateChains::expiry))
                .orElseThrow();
    }

    public static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static Optional<X509Certificate> signer(
            List<X509Certificate> path, Stream<X509Certificate> candidates) {
        return candidates
                .filter(parent -> !path.contains(parent))
                .filter(parent -> signs(parent, path.getLast()))
                .max(Comparator.comparing(CertificateChains::expiry));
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

    /** Returns whether the key usage forbids signatures. Go ignores that, and the JDK does not. */
    public static boolean lacksDigitalSignature(X509Certificate leaf) {
        boolean[] usages = leaf.getKeyUsage();
        return usages != null && !usages[0];
    }

    /** Returns why the JDK cannot parse a certificate, in words that name the remedy. */
    public static String parsingProblem(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("Empty issuer DN")
                ? "its issuer name is empty, which RFC 5280 forbids and Java refuses; issue it"
                        + " again with a subject, such as /CN=pd"
                : message;
    }

    /** Returns the DNS names and IP addresses that the certificate is valid for. */
    public static List<String> hosts(X509Certificate leaf) {
        try {
            Collection<List<?>> names = leaf.getSubjectAlternativeNames();
            return Stream.ofNullable(names)
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
                    .map(name -> printable(name.get(1).toString()))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    public static String subject(X509Certificate certificate) {
        return printable(certificate.getSubjectX500Principal().getName());
    }

    public static String issuer(X509Certificate certificate) {
        return printable(certificate.getIssuerX500Principal().getName());
    }

    /** Replaces control characters and limits the length, because a peer chooses these strings. */
    public static String printable(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_MAX)).replaceAll("\\p{C}", "?");
    }
}
