package org.pdtoolkit.units;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * What an operator needs to know of a certificate. All text is safe to print.
 *
 * @param fingerprint the SHA-256 digest of the certificate, in hexadecimal
 * @param expires the earliest expiry of the certificate and its issuers
 * @param expiringIssuer the subject of the issuer that expires first, or empty if the certificate
 *     itself does
 */
public record CertificateSummary(
        String fingerprint,
        String subject,
        String issuer,
        List<String> hosts,
        Instant expires,
        String expiringIssuer) {
    /** How long before an expiry the checks begin to warn. */
    public static final Duration NOTICE = Duration.ofDays(30);

    /** Summarizes a chain, leaf first. */
    public static CertificateSummary of(
            List<X509Certificate> chain, List<X509Certificate> authorities) {
        X509Certificate leaf = chain.get(0);
        X509Certificate first = CertificateChains.firstToExpire(chain, authorities);
        return new CertificateSummary(
                fingerprint(leaf),
                CertificateChains.subject(leaf),
                CertificateChains.issuer(leaf),
                CertificateChains.hosts(leaf),
                CertificateChains.expiry(first),
                first.equals(leaf) ? "" : CertificateChains.subject(first));
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encode a parsed certificate", e);
        }
    }

    /** Returns whether the certificate expires within the {@link #NOTICE}, or has expired. */
    public boolean isDue(Instant now) {
        return now.plus(NOTICE).isAfter(expires);
    }
}
