package org.pdtoolkit.net.tls;

import java.math.BigInteger;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.net.tls.CertificateChecks.Usage;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.DnsNames;

/**
 * A trust manager that adds the checks of {@link TlsRules} to the JDK's certificate validation.
 *
 * <p>It also accepts server names that Go accepts, such as those of containers, with an underscore.
 * The JDK rejects every certificate for such a name.
 */
final class RuleCheckingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager java;
    private final TlsRules rules;
    private final Set<BigInteger> revoked;
    private final List<X509Certificate> authorities;

    /** The refusal of a client that has a certificate of a trusted CA, but one that has expired. */
    static final class ExpiredClientException extends CertificateException {
        private static final long serialVersionUID = 1L;
        private final transient List<X509Certificate> chain;

        ExpiredClientException(String message, Throwable cause, List<X509Certificate> chain) {
            super(message, cause);
            this.chain = chain;
        }

        List<X509Certificate> chain() {
            return chain;
        }
    }

    /**
     * Wraps the JDK's trust manager.
     *
     * @param revoked serial numbers of revoked client certificates
     * @param authorities all of the CA file, including the expired CAs that {@code java} lacks;
     *     empty for the system's CAs
     */
    RuleCheckingTrustManager(
            X509ExtendedTrustManager java,
            TlsRules rules,
            Set<BigInteger> revoked,
            List<X509Certificate> authorities) {
        this.java = java;
        this.rules = rules;
        this.revoked = revoked;
        this.authorities = authorities;
    }

    /** Without a trust anchor, the JDK would throw an unchecked exception. */
    private X509ExtendedTrustManager jdk() throws CertificateException {
        if (java.getAcceptedIssuers().length == 0) {
            throw new CertificateException("all trusted CAs have expired");
        }
        return java;
    }

    /**
     * Checks the allowed common names and hosts. As in etcd, both ends of a peer connection do
     * this.
     */
    private void requireAllowed(X509Certificate leaf) throws CertificateException {
        String name = rules.names().isEmpty() ? "" : CommonName.of(leaf);
        if (!rules.names().isEmpty() && !rules.names().contains(name)) {
            throw new CertificateException(
                    "certificate common name \""
                            + name
                            + "\" is not allowed; expected one of "
                            + rules.names()
                            + " (cert-allowed-cn)");
        }
        if (!rules.hosts().isEmpty()) {
            for (String host : rules.hosts()) {
                if (HostNames.include(leaf, host)) {
                    return;
                }
            }
            throw new CertificateException(
                    "the certificate is not valid for any of the allowed hosts "
                            + rules.hosts()
                            + "; its subject alternative names are "
                            + HostNames.all(leaf));
        }
    }

    /**
     * Validates a client's chain. As in etcd, revocation applies only to clients and compares only
     * serial numbers, for the whole chain.
     */
    private void requireClient(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate one : chain) {
            if (revoked.contains(one.getSerialNumber())) {
                throw new CertificateException(
                        "certificate serial " + one.getSerialNumber().toString(16) + " revoked");
            }
        }
        requireAllowed(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        try {
            if (DnsNames.isRejectedByJdk(host)) {
                jdk().checkServerTrusted(chain, authType);
                requireName(chain[0], host);
            } else {
                jdk().checkServerTrusted(chain, authType, engine);
            }
        } catch (CertificateException e) {
            throw explained(e, chain, Usage.SERVER, host);
        }
        requireAllowed(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        String host =
                socket instanceof SSLSocket secure && secure.getHandshakeSession() != null
                        ? secure.getHandshakeSession().getPeerHost()
                        : null;
        try {
            if (DnsNames.isRejectedByJdk(host)) {
                jdk().checkServerTrusted(chain, authType);
                requireName(chain[0], host);
            } else {
                jdk().checkServerTrusted(chain, authType, socket);
            }
        } catch (CertificateException e) {
            throw explained(e, chain, Usage.SERVER, host);
        }
        requireAllowed(chain[0]);
    }

    /**
     * Wraps a rejection in an exception that names the certificate and what is wrong with it.
     *
     * @param host the host that the certificate must be valid for, or {@code null}
     */
    private CertificateException explained(
            CertificateException rejection, X509Certificate[] chain, Usage usage, String host) {
        List<X509Certificate> all = List.of(chain);
        List<X509Certificate> issuers = List.of(getAcceptedIssuers());
        return CertificateChecks.issuer(all, issuers)
                .or(() -> CertificateChecks.validity(all, issuers, Instant.now()))
                .or(() -> CertificateChecks.signature(chain[0]))
                .or(() -> CertificateChecks.usage(chain[0], usage))
                .or(() -> host == null ? Optional.empty() : CertificateChecks.host(chain[0], host))
                .map(
                        problem ->
                                "the certificate of "
                                        + CertificateChains.subject(chain[0])
                                        + " "
                                        + problem)
                .map(message -> new CertificateException(message, rejection))
                .orElse(rejection);
    }

    private static void requireName(X509Certificate certificate, String host)
            throws CertificateException {
        if (!HostNames.include(certificate, host)) {
            throw new CertificateException(
                    "the certificate is not valid for host "
                            + host
                            + "; its subject alternative names are "
                            + HostNames.all(certificate));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            jdk().checkClientTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            CertificateException refusal = explained(e, chain, Usage.CLIENT, null);
            List<X509Certificate> all = List.of(chain);
            if (CertificateChains.isSigned(all, authorities)
                    && CertificateSummary.of(all, authorities).expires().isBefore(Instant.now())) {
                requireClient(chain);
                throw new ExpiredClientException(refusal.getMessage(), e, all);
            }
            throw refusal;
        }
        requireClient(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk().checkClientTrusted(chain, authType, socket);
        requireClient(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk().checkClientTrusted(chain, authType);
        requireClient(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk().checkServerTrusted(chain, authType);
        requireAllowed(chain[0]);
    }

    /** Names the expired CAs too, so that their clients send a certificate and learn the cause. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.isEmpty()
                ? java.getAcceptedIssuers()
                : authorities.toArray(X509Certificate[]::new);
    }
}
