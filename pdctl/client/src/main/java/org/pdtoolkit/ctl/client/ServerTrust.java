package org.pdtoolkit.ctl.client;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.units.DnsNames;

/**
 * The JDK's trust manager, with the rejected certificate attached for {@link TlsDiagnosis}. It also
 * accepts the host names that only Go accepts; see {@link DnsNames}.
 */
final class ServerTrust extends X509ExtendedTrustManager {
    /** Thrown when the JDK rejects a server's certificate. */
    static final class Untrusted extends CertificateException {
        private static final long serialVersionUID = 1L;
        private final X509Certificate leaf;

        Untrusted(X509Certificate leaf, Exception cause) {
            super(cause.getMessage(), cause);
            this.leaf = leaf;
        }

        X509Certificate leaf() {
            return leaf;
        }
    }

    private static final int DNS_NAME = 2;

    private final X509ExtendedTrustManager jdk;

    ServerTrust(X509ExtendedTrustManager jdk) {
        this.jdk = jdk;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        try {
            String host = ((SSLSocket) socket).getHandshakeSession().getPeerHost();
            if (DnsNames.isRejectedByJdk(host)) {
                jdk.checkServerTrusted(chain, authType);
                requireName(chain[0], host);
            } else {
                jdk.checkServerTrusted(chain, authType, socket);
            }
        } catch (CertificateException e) {
            throw new Untrusted(chain[0], e);
        }
    }

    private static void requireName(X509Certificate leaf, String host) throws CertificateException {
        Collection<List<?>> names = leaf.getSubjectAlternativeNames();
        if (names == null
                || names.stream()
                        .noneMatch(
                                name ->
                                        name.get(0).equals(DNS_NAME)
                                                && DnsNames.matches(
                                                        name.get(1).toString(), host))) {
            throw new CertificateException(
                    "No subject alternative DNS name matching " + host + " found.");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        jdk.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
