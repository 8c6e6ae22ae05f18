package org.pdtoolkit.net.support;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * A test CA and a certificate issued by it.
 *
 * @param node the certificate for a server or client on loopback
 */
public record Certificates(X509Bundle authority, X509Bundle node) {
    public static Certificates issue() throws Exception {
        X509Bundle authority = authority("CN=test authority");
        X509Bundle node =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=node")
                        .addSanDnsName("localhost")
                        .addSanIpAddress("127.0.0.1")
                        .buildIssuedBy(authority);
        return new Certificates(authority, node);
    }

    /**
     * Returns a client context that trusts the CA and presents the node's certificate on request.
     */
    public SSLContext clientContext() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                node.toKeyManagerFactory().getKeyManagers(),
                authority.toTrustManagerFactory().getTrustManagers(),
                null);
        return context;
    }

    /** Creates a new self-signed CA. */
    public static X509Bundle authority(String subject) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject(subject)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    /**
     * Writes the node's TLS files.
     *
     * @param clientsShowCertificates whether to include the CA file, which requires client
     *     certificates
     */
    public TlsFiles files(Path directory, boolean clientsShowCertificates) throws IOException {
        Path certificate =
                Files.writeString(directory.resolve("node.pem"), node.getCertificatePathPEM());
        Path key = Files.writeString(directory.resolve("node.key"), node.getPrivateKeyPEM());
        Path ca = Files.writeString(directory.resolve("ca.pem"), authority.getRootCertificatePEM());
        return new TlsFiles(
                certificate, key, clientsShowCertificates ? Optional.of(ca) : Optional.empty());
    }
}
