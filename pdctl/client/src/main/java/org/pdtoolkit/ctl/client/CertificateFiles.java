package org.pdtoolkit.ctl.client;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.units.CertificateSummary;

/** Reads pdctl's own PEM files. The methods throw {@link CtlException} if one is invalid. */
public final class CertificateFiles {
    private CertificateFiles() {}

    /** Returns the certificate of {@code --cert}, if there is one. */
    public static Optional<CertificateSummary> own(Connection connection) {
        return Optional.of(connection.cert())
                .filter(file -> !file.isEmpty())
                .map(file ->
                        CertificateSummary.of(
                                TlsFiles.certificates("--cert", Path.of(file)),
                                authorities(connection)));
    }

    /** Returns the certificates of {@code --cacert}. */
    public static List<X509Certificate> authorities(Connection connection) {
        return connection.cacert().isEmpty()
                ? List.of()
                : TlsFiles.certificates("--cacert", Path.of(connection.cacert()));
    }
}
