package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.tls.CertificateInUse;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.member.CertificateEndpoints;
import org.pdtoolkit.server.observe.CertificateMetrics;

/** Watches the member's TLS files, and wires up the view of all certificates (ADR 0036). */
final class CertificateWiring implements Wiring {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int WAITING_MAX = 64;

    private final NodeContext node;
    private final Map<String, CertificateInUse> ports = new TreeMap<>();
    private final BackgroundPool requests = new BackgroundPool("certificates", 1, WAITING_MAX);
    private final BackgroundPool polls = new BackgroundPool("certificate-files", 1, 1);
    private volatile RolePolicy roles;

    /** The certificate with which this member calls the client ports of the others. */
    private final Optional<CertificateInUse> outgoing;

    private final Optional<CertificateAnnouncer> announcer;
    private Optional<Object> announced;

    CertificateWiring(NodeContext node) {
        this.node = node;
        NodeConfig config = node.config();
        reload(config);
        Optional<OwnCertificate> client =
                TlsSettings.clientCertificate(config)
                        .filter(own ->
                                NodeAddresses.secure(config.clientUrls())
                                        || NodeAddresses.secure(config.clientHttpUrls()));
        client.ifPresent(own -> watch("client", own));
        TlsSettings.peerCertificate(config)
                .filter(own -> NodeAddresses.secure(config.peerUrls()))
                .ifPresent(own -> watch("peer", own));
        outgoing = client.flatMap(own -> node.tls().map(files -> TlsContexts.guard(files, own)));
        announcer =
                client.flatMap(own -> node.tls())
                        .filter(files -> !config.etcdOnly())
                        .map(files -> new CertificateAnnouncer(files, this::isOwn));
        announced = outgoing.map(CertificateInUse::version);
        CertificateMetrics.registerClients(
                node.metrics(), Optional.ofNullable(ports.get("client")));
    }

    private void watch(String port, OwnCertificate own) {
        CertificateInUse certificate = TlsContexts.guard(own.files(), own);
        ports.put(port, certificate);
        CertificateMetrics.register(node.metrics(), port, certificate);
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return node.config().etcdOnly()
                ? List.of()
                : List.of(
                        new CertificateEndpoints(
                                ports,
                                outgoing,
                                () ->
                                        announcer
                                                .map(CertificateAnnouncer::failures)
                                                .orElse(List.of()),
                                () -> roles,
                                requests));
    }

    @Override
    public void start() {
        if (!ports.isEmpty()) {
            // A poll that finds the queue full is not needed.
            node.threads()
                    .every(
                            POLL_INTERVAL,
                            () -> polls.execute(this::poll, new CompletableFuture<>()));
        }
    }

    private void poll() {
        ports.values().forEach(CertificateInUse::poll);
        outgoing.ifPresent(CertificateInUse::poll);
        Optional<Object> now = outgoing.map(CertificateInUse::version);
        boolean changed = !now.equals(announced);
        announced = now;
        List<String> urls =
                node.runtime().consensus().members().stream()
                        .flatMap(member -> member.clientUrls().stream())
                        .filter(url -> url.startsWith("https:"))
                        .toList();
        announcer.ifPresent(one -> one.poll(urls, changed));
    }

    private boolean isOwn(String url) {
        return NodeAddresses.strings(node.config().advertiseClientUrls()).contains(url);
    }

    @Override
    public void reload(NodeConfig config) {
        roles = new RolePolicy(RoleKeys.grants(config));
    }

    @Override
    public void close() {
        polls.close();
        requests.close();
    }
}
