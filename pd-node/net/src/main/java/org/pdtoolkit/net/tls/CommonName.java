package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** Reads the common name (CN) of a certificate. */
public final class CommonName {
    private CommonName() {}

    /** Returns the subject's common name, or an empty string if it has none. */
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
     * Returns the common name of a PEM file's first certificate; empty if it has none or the file
     * is unreadable.
     */
    public static Optional<String> ofFile(Path pem) {
        try {
            return PemFile.read(pem).certificates().stream()
                    .findFirst()
                    .map(CommonName::of)
                    .filter(name -> !name.isEmpty());
        } catch (TlsFileException e) {
            // Ignore an unreadable file here. The error is reported when the file is loaded for
            // TLS.
            return Optional.empty();
        }
    }

    /** Returns the common name of the peer's certificate, or an empty string if it sent none. */
    public static String ofPeer(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return "";
        }
    }
}
