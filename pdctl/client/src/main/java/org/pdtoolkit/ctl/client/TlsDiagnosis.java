package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;

/**
 * The cause of a rejected certificate, and the next step. A TLS alert does not give the cause, and
 * the JDK's messages are hard to read, so the cause is derived from the certificates.
 */
final class TlsDiagnosis extends SSLException {
    private static final long serialVersionUID = 1L;
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String NO_SIGNATURES =
            "lacks the key usage digitalSignature, which Java requires";
    private static final String RENEW =
            "renew it (for pd-node's certificates: 'pd-node certs renew'), or check the clocks";
    private static final String REISSUE =
            "replace that member's certificate; on pd-node, 'pd-node --config FILE --config-check'"
                    + " checks it; see pd-node-certs(8)";

    private final String hint;

    private TlsDiagnosis(String why, String hint, Throwable cause) {
        super(why, cause);
        this.hint = hint;
    }

    String hint() {
        return hint;
    }

    /** Returns the diagnosis of a connection that failed because of a certificate, or null. */
    static TlsDiagnosis of(IOException failure, Endpoint endpoint, Connection connection) {
        if (!(failure instanceof SSLException)) {
            return null;
        }
        if (failure.getCause() instanceof ServerTrust.Untrusted untrusted) {
            return ofServer(untrusted, endpoint, connection);
        }
        if (failure.getCause() instanceof CertificateParsingException unreadable) {
            return new TlsDiagnosis(
                    "the server certificate is invalid: "
                            + CertificateChains.parsingProblem(unreadable),
                    REISSUE,
                    failure);
        }
        String alert = String.valueOf(failure.getMessage());
        if (alert.matches(".*Received fatal alert: \\w*(certificate|unknown_ca).*")) {
            return ofClient(failure, connection);
        }
        return null;
    }

    private static TlsDiagnosis ofServer(
            ServerTrust.Untrusted failure, Endpoint endpoint, Connection connection) {
        X509Certificate leaf = failure.leaf();
        String subject = "the server certificate ";
        String text = String.valueOf(failure.getMessage());
        String invalid = validity(leaf);
        if (invalid != null) {
            return new TlsDiagnosis(subject + invalid, RENEW, failure);
        }
        if (!allows(leaf, SERVER_AUTH)) {
            return new TlsDiagnosis(
                    subject + "lacks the extended key usage serverAuth", REISSUE, failure);
        }
        if (CertificateChains.lacksDigitalSignature(leaf)) {
            return new TlsDiagnosis(subject + NO_SIGNATURES, REISSUE, failure);
        }
        if (text.contains("validity check failed")) {
            return new TlsDiagnosis(subject + "has an issuer that has expired", RENEW, failure);
        }
        if (text.contains("PKIX path") || text.contains("trustAnchors")) {
            return new TlsDiagnosis(
                    subject
                            + "is not signed by a trusted CA; its issuer is "
                            + CertificateChains.issuer(leaf),
                    "pass the cluster's CA with --cacert, or set CA_PATH"
                            + (connection.cacert().isEmpty()
                                    ? ""
                                    : "; " + connection.cacert() + " is another CA"),
                    failure);
        }
        if (!text.startsWith("No subject alternative") && !text.startsWith("No name matching")) {
            return null;
        }
        List<String> hosts = CertificateChains.hosts(leaf);
        if (hosts.isEmpty()) {
            return new TlsDiagnosis(
                    subject
                            + "has no subject alternative name (SAN) and needs one for "
                            + endpoint.host(),
                    REISSUE,
                    failure);
        }
        return new TlsDiagnosis(
                subject
                        + "is not valid for "
                        + endpoint.host()
                        + ", only for "
                        + String.join(", ", hosts),
                "use one of these hosts with -u, or replace the member's certificate; see"
                        + " pd-node-certs(8)",
                failure);
    }

    private static TlsDiagnosis ofClient(IOException alert, Connection connection) {
        if (connection.cert().isEmpty()) {
            return new TlsDiagnosis(
                    "the server requires a client certificate, and none was given",
                    "pass --cert and --key, or set CERT_PATH and KEY_PATH",
                    alert);
        }
        List<X509Certificate> chain = TlsFiles.certificates("--cert", Path.of(connection.cert()));
        X509Certificate leaf = chain.get(0);
        String subject = "the client certificate " + connection.cert() + " ";
        String create =
                "create one (for pd-node's certificates: 'pd-node certs add DIR --client NAME')";
        String invalid = validity(leaf);
        if (invalid != null) {
            return new TlsDiagnosis(subject + invalid, RENEW, alert);
        }
        if (!allows(leaf, CLIENT_AUTH)) {
            return new TlsDiagnosis(
                    subject + "lacks the extended key usage clientAuth",
                    "use a client certificate; " + create,
                    alert);
        }
        if (CertificateChains.lacksDigitalSignature(leaf)) {
            return new TlsDiagnosis(subject + NO_SIGNATURES, "replace it; " + create, alert);
        }
        List<X509Certificate> authorities = CertificateFiles.authorities(connection);
        CertificateSummary summary = CertificateSummary.of(chain, authorities);
        if (summary.expires().isBefore(Instant.now())) {
            return new TlsDiagnosis(
                    subject
                            + "has an issuer, "
                            + summary.expiringIssuer()
                            + ", that expired at "
                            + summary.expires(),
                    RENEW,
                    alert);
        }
        if (!authorities.isEmpty() && !CertificateChains.isSigned(chain, authorities)) {
            return new TlsDiagnosis(
                    subject
                            + "is not signed by the cluster's CA; its issuer is "
                            + CertificateChains.issuer(leaf),
                    "use a certificate of the CA in " + connection.cacert() + "; " + create,
                    alert);
        }
        return new TlsDiagnosis(
                "the server rejected "
                        + subject
                        + "("
                        + leaf.getSubjectX500Principal().getName()
                        + "), probably because its name is not allowed or it is revoked",
                "check cert-allowed-cn, client-cert-allowed-cn and client-crl-file on that member;"
                        + " its log gives the reason",
                alert);
    }

    private static String validity(X509Certificate leaf) {
        Instant from = leaf.getNotBefore().toInstant();
        Instant until = leaf.getNotAfter().toInstant();
        if (Instant.now().isAfter(until)) {
            return "expired at " + until;
        }
        return Instant.now().isBefore(from) ? "is not valid before " + from : null;
    }

    private static boolean allows(X509Certificate leaf, String usage) {
        try {
            List<String> usages = leaf.getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (CertificateException e) {
            return false;
        }
    }
}
