package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** What a certificate calls its owner. */
public final class CommonName {
    private CommonName() {}

    /** The common name in the subject; empty if there is none. */
    public static String of(X509Certificate certificate) {
        try {
            String subject = certificate.getSubjectX500Principal().getName();
            for (Rdn part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return String.valueOf(part.getValue());
                }
            }
            return "";
        } catch (InvalidNameException e) {
            return "";
        }
    }

    /**
     * Returns the name in a PEM file's first certificate; empty if it has none or is unreadable.
     */
    public static Optional<String> ofFile(Path pem) {
        try {
            return PemFile.read(pem).certificates().stream()
                    .findFirst()
                    .map(CommonName::of)
                    .filter(name -> !name.isEmpty());
        } catch (TlsFileException e) {
            // Reported where the file is loaded for TLS.
            return Optional.empty();
        }
    }

    /** That of the other side of a connection; empty if it showed no certificate. */
    public static String ofPeer(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return "";
        }
    }
}
