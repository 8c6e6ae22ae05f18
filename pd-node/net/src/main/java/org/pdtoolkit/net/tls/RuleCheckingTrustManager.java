package org.pdtoolkit.net.tls;

import java.math.BigInteger;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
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
    /** The authentication type of TLS 1.3. */
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final X509ExtendedTrustManager java;
    private final TlsRules rules;
    private final Set<BigInteger> revoked;
    private final List<X509Certificate> authorities;

    /** When the first of the CAs, or of the certificates that were accepted, expires. */
    private final AtomicLong validUntilMillis;

    /** The common names that roles allow; empty allows any. */
    private final Set<String> roleNames;

    /** The refusal of a client's certificate. */
    static final class RefusedClientException extends CertificateException {
        private static final long serialVersionUID = 1L;

        final transient List<X509Certificate> chain;

        /** Whether the certificate would be accepted if it had not expired. */
        final boolean onlyExpired;

        RefusedClientException(
                CertificateException refusal, List<X509Certificate> chain, boolean onlyExpired) {
            super(refusal.getMessage(), refusal);
            this.chain = chain;
            this.onlyExpired = onlyExpired;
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
        this.validUntilMillis = new AtomicLong(Long.MAX_VALUE);
        this.roleNames = Set.of();
        watchExpiry(authorities);
    }

    /** Returns a trust manager that also requires one of these common names. */
    RuleCheckingTrustManager limitedTo(Set<String> roleNames) {
        return new RuleCheckingTrustManager(this, roleNames);
    }

    private RuleCheckingTrustManager(RuleCheckingTrustManager base, Set<String> roleNames) {
        this.java = base.java;
        this.rules = base.rules;
        this.revoked = base.revoked;
        this.authorities = base.authorities;
        this.validUntilMillis = base.validUntilMillis;
        this.roleNames = roleNames;
    }

    private void watchExpiry(List<X509Certificate> certificates) {
        long now = System.currentTimeMillis();
        for (X509Certificate one : certificates) {
            long end = one.getNotAfter().getTime();
            if (end >= now) {
                validUntilMillis.accumulateAndGet(end, Math::min);
            }
        }
    }

    /**
     * Returns whether a CA, or a certificate that this instance has accepted, has expired since.
     * The JDK resumes a session without asking a trust manager.
     */
    boolean isOutdated() {
        return System.currentTimeMillis() > validUntilMillis.get();
    }

    /** Returns why a handshake would refuse the chain, apart from its host names. */
    Optional<String> refusal(List<X509Certificate> chain, Usage usage) {
        X509Certificate[] all = chain.toArray(X509Certificate[]::new);
        try {
            try {
                if (usage == Usage.CLIENT) {
                    jdk().checkClientTrusted(all, ANY_KEY_EXCHANGE);
                } else {
                    jdk().checkServerTrusted(all, ANY_KEY_EXCHANGE);
                }
            } catch (CertificateException e) {
                throw explained(e, all, usage, null);
            }
            requireRules(all, usage);
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(CertificateChains.printable(String.valueOf(e.getMessage())));
        }
    }

    private void requireRules(X509Certificate[] chain, Usage usage) throws CertificateException {
        if (usage == Usage.CLIENT) {
            requireNotRevoked(chain);
        }
        requireAllowed(chain[0]);
    }

    /** Applies the rules to a chain that the JDK has accepted in a handshake. */
    private void admit(X509Certificate[] chain, Usage usage) throws CertificateException {
        requireRules(chain, usage);
        watchExpiry(List.of(chain));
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
        requireName(leaf, rules.names(), "cert-allowed-cn");
        requireName(leaf, roleNames, "role-member and role-proxy, or peer-cert-allowed-cn");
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

    private static void requireName(X509Certificate leaf, Set<String> names, String option)
            throws CertificateException {
        if (!names.isEmpty() && !names.contains(CommonName.of(leaf))) {
            throw new CertificateException(
                    "certificate common name \"%s\" is not allowed; expected one of %s (%s)"
                            .formatted(CommonName.of(leaf), names, option));
        }
    }

    /** As in etcd, revocation compares only serial numbers, for the whole chain. */
    private void requireNotRevoked(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate one : chain) {
            if (revoked.contains(one.getSerialNumber())) {
                throw new CertificateException(
                        "certificate serial " + one.getSerialNumber().toString(16) + " revoked");
            }
        }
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
        admit(chain, Usage.SERVER);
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
        admit(chain, Usage.SERVER);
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
                .map(problem ->
                        "the certificate of " + CertificateChains.subject(chain[0]) + " " + problem)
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
        List<X509Certificate> all = List.of(chain);
        boolean onlyExpired = false;
        try {
            try {
                jdk().checkClientTrusted(chain, authType, engine);
            } catch (CertificateException e) {
                if (CertificateChains.isSigned(all, authorities)
                        && CertificateSummary.of(all, authorities)
                                .expires()
                                .isBefore(Instant.now())) {
                    requireRules(chain, Usage.CLIENT);
                    onlyExpired = true;
                }
                throw explained(e, chain, Usage.CLIENT, null);
            }
            admit(chain, Usage.CLIENT);
        } catch (CertificateException refusal) {
            throw new RefusedClientException(refusal, all, onlyExpired);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk().checkClientTrusted(chain, authType, socket);
        admit(chain, Usage.CLIENT);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk().checkClientTrusted(chain, authType);
        admit(chain, Usage.CLIENT);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk().checkServerTrusted(chain, authType);
        admit(chain, Usage.SERVER);
    }

    /** Names the expired CAs too, so that their clients send a certificate and learn the cause. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.isEmpty()
                ? java.getAcceptedIssuers()
                : authorities.toArray(X509Certificate[]::new);
    }
}
