package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.units.CertificateSummary;

/**
 * One member's certificates, and those that clients have presented to it. Needs no quorum.
 * pd-server and pd-node before 0.9.0 do not serve it.
 *
 * @param ports the ports that use TLS
 */
public record MemberCertificates(List<Port> ports, List<Client> clients) {
    public static final String PATH = "/pd/api/v1/admin/certificates";

    /** A certificate, and the roles that the member grants to it. */
    public record Certificate(CertificateSummary summary, List<String> roles) {}

    /**
     * A port's certificate.
     *
     * @param problems why others reject the certificate in use
     * @param restartProblems why the member could not come back with the files on its disk
     */
    public record Port(
            Certificate certificate, List<String> problems, List<String> restartProblems) {}

    /**
     * A client at one address.
     *
     * @param refused whether the member has refused its certificate as expired
     */
    public record Client(Certificate certificate, String address, boolean refused) {}

    /** Reads the view of the client's member, or returns empty if it lacks the endpoint. */
    public static Optional<MemberCertificates> read(PdClient client) {
        Object json;
        try {
            json = Json.parse(client.getLocal("get the certificates", PATH).body());
        } catch (CtlException e) {
            if (e.isMissing() || e.is(Reason.NOT_IN_BUNDLE)) {
                return Optional.empty();
            }
            throw e;
        }
        List<Port> ports = new ArrayList<>();
        for (Object port : Fields.listOrEmpty(json, "ports")) {
            ports.add(
                    new Port(
                            certificate(port),
                            texts(port, "problems"),
                            texts(port, "restart_problems")));
        }
        List<Client> clients = new ArrayList<>();
        for (Object one : Fields.listOrEmpty(json, "clients")) {
            clients.add(
                    new Client(
                            certificate(one),
                            Json.text(one, "address"),
                            Fields.flagOrFalse(one, "refused")));
        }
        return Optional.of(new MemberCertificates(ports, clients));
    }

    private static Certificate certificate(Object owner) {
        Object json = Json.field(owner, "certificate");
        try {
            return new Certificate(
                    new CertificateSummary(
                            Json.text(json, "fingerprint"),
                            Json.text(json, "subject"),
                            Json.text(json, "issuer"),
                            texts(json, "hosts"),
                            Instant.parse(Json.text(json, "expires")),
                            Json.text(json, "expiring_issuer")),
                    texts(json, "roles"));
        } catch (DateTimeParseException e) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "the response of " + PATH + " has a certificate without a valid expiry",
                    "check that the address is a member's",
                    e);
        }
    }

    private static List<String> texts(Object json, String field) {
        return Fields.listOrEmpty(json, field).stream().map(String::valueOf).toList();
    }

    /** Returns why the member could not come back with the files on its disk. */
    public List<String> restartProblems() {
        return ports.stream().flatMap(port -> port.restartProblems().stream()).distinct().toList();
    }
}
