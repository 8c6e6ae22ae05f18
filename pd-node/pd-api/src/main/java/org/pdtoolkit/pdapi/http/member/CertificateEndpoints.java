package org.pdtoolkit.pdapi.http.member;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.tls.CertificateInUse;
import org.pdtoolkit.net.tls.PresentedCertificates;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.units.CertificateSummary;

/**
 * Lists the certificates of the member that receives the request, and those that clients have
 * presented to it. Needs no quorum. PD does not have this endpoint.
 */
public final class CertificateEndpoints implements HttpEndpoints {
    private final Map<String, CertificateInUse> ports;
    private final Supplier<RolePolicy> roles;
    private final BackgroundPool pool;

    /**
     * Creates the endpoints.
     *
     * @param ports the certificates of the ports that use TLS, by "client" and "peer"
     * @param pool reads the files
     */
    public CertificateEndpoints(
            Map<String, CertificateInUse> ports, Supplier<RolePolicy> roles, BackgroundPool pool) {
        this.ports = ports;
        this.roles = roles;
        this.pool = pool;
    }

    @Override
    public void addTo(Router router) {
        router.add(
                "GET",
                PdApi.V1 + "/admin/certificates",
                (call, variables) -> pool.submit(this::list).exceptionally(FailureReplies::failed));
    }

    private HttpReply list() {
        List<Object> own = new ArrayList<>();
        ports.forEach(
                (port, certificate) -> {
                    certificate.poll();
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("port", port);
                    json.put("certificate", toJson(certificate.summary(), certificate.name()));
                    json.put("problems", certificate.problems());
                    json.put("restart_problems", certificate.restartProblems());
                    own.add(json);
                });
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ports", own);
        json.put(
                "clients",
                Stream.ofNullable(ports.get("client"))
                        .flatMap(port -> port.clients().stream())
                        .map(this::toJson)
                        .toList());
        return HttpResponses.tree(200, json);
    }

    private Map<String, Object> toJson(PresentedCertificates.Client client) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("certificate", toJson(client.certificate(), client.name()));
        json.put("address", client.address());
        json.put("refused", client.refused());
        json.put("connections", (long) client.connections());
        json.put("last_seen", client.lastSeen().truncatedTo(ChronoUnit.SECONDS).toString());
        return json;
    }

    private Map<String, Object> toJson(CertificateSummary certificate, String name) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("fingerprint", certificate.fingerprint());
        json.put("subject", certificate.subject());
        json.put("issuer", certificate.issuer());
        json.put("hosts", certificate.hosts());
        json.put("roles", roles.get().rolesOf("", name).stream().map(Role::toString).toList());
        json.put("expires", certificate.expires().toString());
        json.put("expiring_issuer", certificate.expiringIssuer());
        return json;
    }
}
