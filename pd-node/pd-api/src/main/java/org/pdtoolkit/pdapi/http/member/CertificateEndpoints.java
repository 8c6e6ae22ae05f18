package org.pdtoolkit.pdapi.http.member;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pdtoolkit.api.CertificateApi;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.tls.CertificateInUse;
import org.pdtoolkit.net.tls.PresentedCertificates;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Lists the certificates of the member that receives the request, and those that clients have
 * presented to it, and says which chains it would refuse. Needs no quorum. PD does not have these
 * endpoints.
 */
public final class CertificateEndpoints implements HttpEndpoints {
    private final Map<String, CertificateInUse> ports;
    private final Optional<CertificateInUse> outgoing;
    private final Supplier<List<String>> failedCalls;
    private final Supplier<RolePolicy> roles;
    private final BackgroundPool pool;

    /**
     * Creates the endpoints.
     *
     * @param ports the certificates of the ports that use TLS, by "client" and "peer"
     * @param outgoing the files with which this member calls the client ports of the others
     * @param failedCalls describes those calls whose handshake fails
     * @param pool reads the files
     */
    public CertificateEndpoints(
            Map<String, CertificateInUse> ports,
            Optional<CertificateInUse> outgoing,
            Supplier<List<String>> failedCalls,
            Supplier<RolePolicy> roles,
            BackgroundPool pool) {
        this.ports = ports;
        this.outgoing = outgoing;
        this.failedCalls = failedCalls;
        this.roles = roles;
        this.pool = pool;
    }

    @Override
    public void addTo(Router router) {
        router.add(
                CertificateApi.CERTIFICATES,
                (call, variables) -> pool.submit(this::list).exceptionally(FailureReplies::failed));
        router.add(
                CertificateApi.CHECK,
                (call, variables) -> {
                    List<String> chains = Query.values(call, "chain");
                    return pool.submit(() -> check(chains)).exceptionally(FailureReplies::failed);
                });
    }

    /** Each parameter is a use, a dot, and a chain in the form of {@link #encode}. */
    private HttpReply check(List<String> parameters) {
        Map<String, List<Function<List<X509Certificate>, Optional<String>>>> judges =
                new HashMap<>();
        List<String> refusals = new ArrayList<>();
        for (String parameter : parameters) {
            String[] parts = parameter.split("\\.", 2);
            List<X509Certificate> chain = decode(parts[parts.length - 1]);
            refusals.add(
                    judges.computeIfAbsent(parts[0], this::judges).stream()
                            .flatMap(judge -> judge.apply(chain).stream())
                            .findFirst()
                            .orElse(""));
        }
        return HttpResponses.ok(new CertificateApi.ChainRefusals(refusals));
    }

    private List<Function<List<X509Certificate>, Optional<String>>> judges(String use) {
        return switch (use) {
            case "client" ->
                    Stream.ofNullable(ports.get("client")).map(port -> port.judge(true)).toList();
            case "server" -> outgoing.stream().map(files -> files.judge(false)).toList();
            case "peer" ->
                    Stream.ofNullable(ports.get("peer"))
                            .flatMap(port -> Stream.of(port.judgePeerCaller(), port.judge(false)))
                            .toList();
            default -> throw invalid(use, "client, server or peer before the dot");
        };
    }

    /** Returns the certificates in DER, one after the other, in URL-safe Base64. */
    private static String encode(List<X509Certificate> chain) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            for (X509Certificate one : chain) {
                all.writeBytes(one.getEncoded());
            }
        } catch (CertificateException e) {
            throw new IllegalStateException("cannot encode a parsed certificate", e);
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(all.toByteArray());
    }

    private static List<X509Certificate> decode(String text) {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            ByteArrayInputStream in = new ByteArrayInputStream(Base64.getUrlDecoder().decode(text));
            do {
                chain.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509").generateCertificate(in));
            } while (in.available() > 0);
        } catch (CertificateException | IllegalArgumentException | StackOverflowError e) {
            // The JDK reads values of indefinite length recursively, and has no limit on their
            // depth.
            throw invalid(text, "DER certificates in URL-safe Base64");
        }
        return chain;
    }

    private HttpReply list() {
        List<CertificateApi.Port> own = new ArrayList<>();
        ports.forEach((port, certificate) -> {
            certificate.poll();
            List<String> seen = port.equals("client") ? failedCalls.get() : List.of();
            own.add(
                    new CertificateApi.Port(
                            port,
                            describe(certificate.summary(), certificate.name()),
                            encode(certificate.chain()),
                            certificate.earlier(),
                            Stream.concat(certificate.problems().stream(), seen.stream()).toList(),
                            Stream.concat(certificate.restartProblems().stream(), seen.stream())
                                    .toList()));
        });
        List<CertificateApi.Client> clients =
                Stream.ofNullable(ports.get("client"))
                        .flatMap(port -> port.clients().stream())
                        .map(this::describe)
                        .toList();
        return HttpResponses.ok(new CertificateApi.Certificates(own, clients));
    }

    private CertificateApi.Client describe(PresentedCertificates.Client client) {
        return new CertificateApi.Client(
                describe(client.certificate(), client.name()),
                encode(client.chain()),
                client.address(),
                client.refused(),
                client.connections(),
                client.presented().truncatedTo(ChronoUnit.MILLIS),
                client.lastSeen().truncatedTo(ChronoUnit.SECONDS));
    }

    private CertificateApi.Certificate describe(CertificateSummary certificate, String name) {
        return CertificateApi.Certificate.of(
                certificate, roles.get().rolesOf("", name).stream().map(Role::toString).toList());
    }

    private static ApiException invalid(String value, String expected) {
        return new ApiException(
                RequestErrors.INVALID_PARAMETER,
                "chain",
                CertificateChains.printable(value),
                expected);
    }
}
