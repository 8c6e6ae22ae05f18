package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.units.CertificateSummary;

/**
 * One member's certificates, and those that clients have presented to it. Needs no quorum.
 * pd-server does not serve it.
 *
 * @param ports the ports that use TLS
 */
public record MemberCertificates(List<Port> ports, List<Client> clients) {
    public static final String PATH = "/pd/api/v1/admin/certificates";

    /** A longer request might be refused by a proxy. */
    private static final int QUERY_CHARS_MAX = 7_000;

    /**
     * A certificate, and the roles that the member grants to it.
     *
     * @param chain as {@link #refusals} takes it; empty before 0.10.0
     */
    public record Certificate(CertificateSummary summary, List<String> roles, String chain) {}

    /**
     * A port's certificate.
     *
     * @param name {@code client} or {@code peer}
     * @param earlier the fingerprints of the certificates that it has replaced since the start
     * @param problems why others reject the certificate in use
     * @param restartProblems why the member could not come back with the files on its disk
     */
    public record Port(
            String name,
            Certificate certificate,
            List<String> earlier,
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
            String address,
            boolean refused,
            boolean connected,
            Instant presented) {}

    /** Reads the view of the client's member, or returns empty if it lacks the endpoint. */
    public static Optional<MemberCertificates> read(PdClient client) {
        Object json = readIfServed(client, PATH);
        if (json == null) {
            return Optional.empty();
        }
        List<Port> ports = new ArrayList<>();
        for (Object port : Fields.listOrEmpty(json, "ports")) {
            ports.add(
                    new Port(
                            Json.text(port, "port"),
                            certificate(port),
                            texts(port, "earlier_fingerprints"),
                            texts(port, "problems"),
                            texts(port, "restart_problems")));
        }
        List<Client> clients = new ArrayList<>();
        for (Object one : Fields.listOrEmpty(json, "clients")) {
            clients.add(
                    new Client(
                            certificate(one),
                            Json.text(one, "address"),
                            Fields.flagOrFalse(one, "refused"),
                            Fields.unsignedOrZero(one, "connections") > 0,
                            time(
                                    one,
                                    Json.field(one, "presented") == null
                                            ? "last_seen"
                                            : "presented")));
        }
        return Optional.of(new MemberCertificates(ports, clients));
    }

    private static Certificate certificate(Object owner) {
        Object json = Json.field(owner, "certificate");
        return new Certificate(
                new CertificateSummary(
                        Json.text(json, "fingerprint"),
                        Json.text(json, "subject"),
                        Json.text(json, "issuer"),
                        texts(json, "hosts"),
                        time(json, "expires"),
                        Json.text(json, "expiring_issuer")),
                texts(json, "roles"),
                Json.text(owner, "chain"));
    }

    private static Instant time(Object json, String field) {
        try {
            return Instant.parse(Json.text(json, field));
        } catch (DateTimeParseException e) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "the response of " + PATH + " has no valid time in " + field,
                    "check that the address is a member's",
                    e);
        }
    }

    private static List<String> texts(Object json, String field) {
        return Fields.listOrEmpty(json, field).stream().map(String::valueOf).toList();
    }

    /**
     * Asks the client's member which chains it would refuse on a new connection.
     *
     * @param uses each is {@code client.}, {@code server.} or {@code peer.}, followed by a chain
     * @return the reasons by use, or empty if the member cannot say
     */
    static Optional<Map<String, String>> refusals(PdClient client, List<String> uses) {
        Map<String, String> refusals = new HashMap<>();
        for (int next = 0; next < uses.size(); ) {
            int first = next;
            StringBuilder query = new StringBuilder();
            do {
                query.append(query.isEmpty() ? "?chain=" : "&chain=").append(uses.get(next++));
            } while (next < uses.size()
                    && query.length() + uses.get(next).length() < QUERY_CHARS_MAX);
            Object json = readIfServed(client, PATH + "/check" + query);
            if (json == null) {
                return Optional.empty();
            }
            List<String> reasons = texts(json, "refusals");
            if (reasons.size() != next - first) {
                throw Fields.missing("refusals");
            }
            for (int i = first; i < next; i++) {
                refusals.put(uses.get(i), reasons.get(i - first));
            }
        }
        refusals.values().removeIf(String::isEmpty);
        return Optional.of(refusals);
    }

    private static Object readIfServed(PdClient client, String path) {
        try {
            return Json.parse(client.getLocal("get the certificates", path).body());
        } catch (CtlException e) {
            if (e.isMissing() || e.is(Reason.NOT_IN_BUNDLE)) {
                return null;
            }
            throw e;
        }
    }
}
