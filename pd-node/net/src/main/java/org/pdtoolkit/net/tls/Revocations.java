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
import org.pdtoolkit.units.TlsFileException;

/** Parses certificate revocation lists in PEM or DER, as written by {@code openssl ca -gencrl}. */
final class Revocations {
    private Revocations() {}

    /**
     * Returns the revoked serial numbers from all lists in a file.
     *
     * @throws TlsFileException if the file contains no list or an invalid one
     */
    static Set<BigInteger> in(Path file, byte[] content) {
        Set<BigInteger> numbers = new HashSet<>();
        try {
            Collection<? extends CRL> lists =
                    CertificateFactory.getInstance("X.509")
                            .generateCRLs(new ByteArrayInputStream(content));
            if (lists.isEmpty()) {
                throw new TlsFileException(
                        file
                                + " contains no revocation list; expected a PEM block that"
                                + " starts with BEGIN X509 CRL");
            }
            for (CRL list : lists) {
                Optional.ofNullable(((X509CRL) list).getRevokedCertificates()).stream()
                        .flatMap(Collection::stream)
                        .map(X509CRLEntry::getSerialNumber)
                        .forEach(numbers::add);
            }
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(
                    file + " contains an invalid revocation list: " + e.getMessage(), e);
        }
        return numbers;
    }
}
