package org.pdtoolkit.server;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.HttpsURLConnection;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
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
    private static final Logger LOG = LogManager.getLogger(CertificateWiring.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int WAITING_MAX = 64;
    private static final int ANNOUNCE_MILLIS = 5_000;

    private final NodeContext node;
    private final Map<String, CertificateInUse> ports = new TreeMap<>();
    private final BackgroundPool requests = new BackgroundPool("certificates", 1, WAITING_MAX);
    private final BackgroundPool polls = new BackgroundPool("certificate-files", 1, 1);
    private volatile RolePolicy roles;

    /** The certificate with which this member calls the client ports of the others. */
    private final Optional<CertificateInUse> outgoing;

    private Optional<String> announced;

    CertificateWiring(NodeContext node) {
        this.node = node;
        NodeConfig config = node.config();
        reload(config);
        Optional<OwnCertificate> client =
                TlsSettings.clientCertificate(config)
                        .filter(
                                own ->
                                        NodeAddresses.secure(config.clientUrls())
                                                || NodeAddresses.secure(config.clientHttpUrls()));
        client.ifPresent(own -> watch("client", own));
        TlsSettings.peerCertificate(config)
                .filter(own -> NodeAddresses.secure(config.peerUrls()))
                .ifPresent(own -> watch("peer", own));
        outgoing = client.flatMap(own -> node.tls().map(files -> TlsContexts.guard(files, own)));
        announced = outgoingFingerprint();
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
                : List.of(new CertificateEndpoints(ports, () -> roles, requests));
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
        Optional<String> now = outgoingFingerprint();
        if (!now.equals(announced) && !node.config().etcdOnly()) {
            announced = now;
            node.runtime().consensus().members().stream()
                    .flatMap(member -> member.clientUrls().stream())
                    .filter(url -> url.startsWith("https:"))
                    .forEach(this::announce);
        }
    }

    private Optional<String> outgoingFingerprint() {
        return outgoing.map(certificate -> certificate.summary().fingerprint());
    }

    /** A member would warn of the old certificate until this one opens a new connection. */
    private void announce(String url) {
        try {
            HttpsURLConnection connection =
                    (HttpsURLConnection)
                            URI.create(url + "/livez").toURL().openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(
                    TlsContexts.jdkClient(node.tls().orElseThrow()).getSocketFactory());
            connection.setConnectTimeout(ANNOUNCE_MILLIS);
            connection.setReadTimeout(ANNOUNCE_MILLIS);
            try {
                connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot connect to {} with the new certificate: {}", url, e.toString());
        }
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
