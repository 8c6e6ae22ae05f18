package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.time.Instant;
import java.util.List;
import org.pdtoolkit.units.CertificateSummary;

/** The certificates of one member and of its clients. pd-server does not report them. */
public final class CertificateApi {
    public static final Route<Certificates> CERTIFICATES =
            Route.of("GET", V1 + "admin/certificates").returning(Certificates.class);
    public static final Route<ChainRefusals> CHECK =
            Route.of("GET", V1 + "admin/certificates/check").returning(ChainRefusals.class);

    private CertificateApi() {}

    /** The ports of a member that use TLS, and the clients that it has seen. */
    public record Certificates(List<Port> ports, List<Client> clients) {}

    /** A certificate, and the roles that the member grants to it. */
    public record Certificate(
            String fingerprint,
            String subject,
            String issuer,
            List<String> hosts,
            List<String> roles,
            Instant expires,
            String expiringIssuer) {
        public static Certificate of(CertificateSummary summary, List<String> roles) {
            return new Certificate(
                    summary.fingerprint(),
                    summary.subject(),
                    summary.issuer(),
                    summary.hosts(),
                    roles,
                    summary.expires(),
                    summary.expiringIssuer());
        }

        public CertificateSummary summary() {
            return new CertificateSummary(
                    fingerprint, subject, issuer, hosts, expires, expiringIssuer);
        }
    }

    /**
     * A port's certificate.
     *
     * @param port {@code client} or {@code peer}
     * @param chain as {@link #CHECK} takes it
     * @param earlierFingerprints those of the certificates that it has replaced since the start
     * @param problems why others reject the certificate in use
     * @param restartProblems why the member could not come back with the files on its disk
     */
    public record Port(
            String port,
            Certificate certificate,
            @Added String chain,
            @Added List<String> earlierFingerprints,
            List<String> problems,
            List<String> restartProblems) {}

    /**
     * A client at one address.
     *
     * @param refused whether the member has refused its latest handshake
     * @param presented the time of that handshake
     */
    public record Client(
            Certificate certificate,
            @Added String chain,
            String address,
            boolean refused,
            @Added long connections,
            @Added Instant presented,
            Instant lastSeen) {}

    /** Why the member would refuse each chain of the request; empty for one that it accepts. */
    public record ChainRefusals(List<String> refusals) {}
}
