package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Reads the validity of the certificates in pdctl's own PEM files. */
public final class CertificateFiles {
    private CertificateFiles() {}

    /**
     * Returns the expiry of each certificate in a file.
     *
     * @throws CtlException if the file cannot be read
     */
    public static List<Instant> expiries(String file) {
        try {
            return new PemText(CredentialFiles.read(Path.of(file)))
                    .certificates().stream()
                            .map(
                                    certificate ->
                                            ((X509Certificate) certificate)
                                                    .getNotAfter()
                                                    .toInstant())
                            .toList();
        } catch (IOException | CertificateException | IllegalArgumentException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read the certificates in " + file,
                    "check that the file is readable and in PEM format",
                    e);
        }
    }
}
