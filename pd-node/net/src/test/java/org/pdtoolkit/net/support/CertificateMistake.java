package org.pdtoolkit.net.support;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import org.pdtoolkit.net.tls.TlsFiles;

/** The ways in which a certificate for 127.0.0.1 with the common name "node" can be wrong. */
public enum CertificateMistake {
    NONE,
    NO_SAN,
    WRONG_HOST,
    NO_SERVER_AUTH,
    NO_CLIENT_AUTH,
    NO_DIGITAL_SIGNATURE,
    OTHER_CA,
    EXPIRED,
    NOT_YET_VALID,
    EXPIRES_SOON,
    OTHER_NAME;

    /** Returns a CA that outlasts all of these certificates. */
    public static X509Bundle authority() throws Exception {
        return validFor(-10, 400)
                .subject("CN=test CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static CertificateBuilder validFor(int fromDay, int untilDay) {
        return new CertificateBuilder()
                .ecp256()
                .notBefore(Instant.now().plus(Duration.ofDays(fromDay)))
                .notAfter(Instant.now().plus(Duration.ofDays(untilDay)));
    }

    /** Writes the certificate, its key and the CA to a new folder in {@code directory}. */
    public TlsFiles write(Path directory, X509Bundle authority) throws Exception {
        CertificateBuilder builder =
                switch (this) {
                    case EXPIRED -> validFor(-2, -1);
                    case NOT_YET_VALID -> validFor(1, 100);
                    case EXPIRES_SOON -> validFor(-1, 5);
                    default -> validFor(-1, 100);
                };
        builder.subject(this == OTHER_NAME ? "CN=stranger" : "CN=node");
        if (this != NO_SAN) {
            builder.addSanIpAddress(this == WRONG_HOST ? "127.0.0.9" : "127.0.0.1");
        }
        if (this != NO_SERVER_AUTH) {
            builder.addExtendedKeyUsageServerAuth();
        }
        if (this != NO_CLIENT_AUTH) {
            builder.addExtendedKeyUsageClientAuth();
        }
        if (this == NO_DIGITAL_SIGNATURE) {
            builder.setKeyUsage(true, CertificateBuilder.KeyUsage.keyAgreement);
        }
        // The other CA has the same name, so only the signature tells them apart.
        X509Bundle node = builder.buildIssuedBy(this == OTHER_CA ? authority() : authority);
        Path folder = Files.createTempDirectory(directory, "tls");
        TlsFiles files = new Certificates(authority, node).files(folder, true);
        Files.setPosixFilePermissions(files.key(), PosixFilePermissions.fromString("rw-------"));
        return files;
    }
}
