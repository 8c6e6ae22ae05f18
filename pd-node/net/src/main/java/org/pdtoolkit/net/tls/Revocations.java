package org.pdtoolkit.net.tls;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Certificate revocation lists, PEM or DER, as {@code openssl ca -gencrl} writes them. */
final class Revocations {
    private Revocations() {}

    /**
     * Serial numbers of the certificates in all lists of a file.
     *
     * @throws TlsFileException it holds no list, or a damaged one
     */
    static Set<BigInteger> in(Path file, byte[] content) {
        Set<BigInteger> numbers = new HashSet<>();
        try {
            Collection<? extends CRL> lists =
                    CertificateFactory.getInstance("X.509")
                            .generateCRLs(new ByteArrayInputStream(content));
            if (lists.isEmpty()) {
                throw new TlsFileException(
                        file + " holds no revocation list: a PEM file has a line BEGIN X509 CRL");
            }
            for (CRL list : lists) {
                Optional.ofNullable(((X509CRL) list).getRevokedCertificates()).stream()
                        .flatMap(Collection::stream)
                        .map(X509CRLEntry::getSerialNumber)
                        .forEach(numbers::add);
            }
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(
                    file + " holds a damaged revocation list: " + e.getMessage(), e);
        }
        return numbers;
    }
}
