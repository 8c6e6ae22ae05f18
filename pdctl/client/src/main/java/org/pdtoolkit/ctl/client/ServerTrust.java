package org.pdtoolkit.ctl.client;

import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.units.DnsNames;

/**
 * The JDK's trust manager, with the rejected certificate attached for {@link TlsDiagnosis}. It also
 * accepts the host names that only Go accepts; see {@link DnsNames}.
 *
 * <p>The JDK's host check parses all of the system's CAs, only to learn whether the chain is a
 * public one. That takes as long as a command without TLS. So this class accepts a host that the
 * certificate plainly lists, and leaves every other case to the JDK, with all refusals and their
 * messages.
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
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager jdk;
    private final boolean systemAuthorities;

    /**
     * Wraps a trust manager.
     *
     * @param systemAuthorities whether it trusts the system's CAs, whose wildcards the JDK
     *     restricts
     */
    ServerTrust(X509ExtendedTrustManager jdk, boolean systemAuthorities) {
        this.jdk = jdk;
        this.systemAuthorities = systemAuthorities;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        SSLSocket secure = (SSLSocket) socket;
        try {
            String host = secure.getHandshakeSession().getPeerHost();
            boolean onlyGo = !isAddress(host) && DnsNames.isRejectedByJdk(host);
            boolean listed =
                    (onlyGo || (!systemAuthorities && isAscii(host))) && lists(chain[0], host);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(listed || onlyGo ? "" : "HTTPS");
            secure.setSSLParameters(parameters);
            jdk.checkServerTrusted(chain, authType, socket);
            if (onlyGo && !listed) {
                throw new CertificateException(
                        "No subject alternative DNS name matching " + host + " found.");
            }
        } catch (CertificateException e) {
            throw new Untrusted(chain[0], e);
        }
    }

    /** Returns whether a subject alternative name of the certificate covers the host. */
    private static boolean lists(X509Certificate leaf, String host) throws CertificateException {
        Collection<List<?>> names = leaf.getSubjectAlternativeNames();
        if (names == null) {
            return false;
        }
        boolean address = isAddress(host);
        for (List<?> name : names) {
            String text = name.get(1).toString();
            if (address
                    ? name.get(0).equals(IP_ADDRESS) && text.equals(canonical(host))
                    : name.get(0).equals(DNS_NAME) && DnsNames.matches(text, host)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the JDK may take the host for an IP address, as it does with 127.1. */
    private static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    private static boolean isAscii(String host) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(host);
    }

    /** Returns an IPv6 address as the JDK prints that of a certificate. */
    private static String canonical(String address) {
        if (!address.contains(":")) {
            return address;
        }
        try {
            // The brackets rule out a DNS lookup.
            return InetAddress.getByName(address.startsWith("[") ? address : "[" + address + "]")
                    .getHostAddress();
        } catch (UnknownHostException e) {
            return address;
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
