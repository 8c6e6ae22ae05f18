package org.pdtoolkit.server;

import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.Keepalive;
import org.pdtoolkit.net.port.Plaintext;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.port.ServedProtocols;
import org.pdtoolkit.net.rest.HttpApi;

/**
 * The ports for clients, for HTTP clients and for metrics: one for the http URLs of each option,
 * and one for its https URLs. Connections wait from {@link #listen} until {@link #serve}.
 */
final class NodePorts implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(NodePorts.class);
    private static final int STREAMS_MAX = 100_000;

    private final NodeConfig config;
    private final List<ClientPort> clients = new CopyOnWriteArrayList<>();
    private final List<ClientPort> http = new CopyOnWriteArrayList<>();
    private final List<ClientPort> metrics = new CopyOnWriteArrayList<>();
    private boolean listening;

    NodePorts(NodeConfig config) {
        this.config = config;
    }

    /** Binds the ports, unless they are bound. After a failure, the caller must close them. */
    void listen() {
        if (listening) {
            return;
        }
        listening = true;
        boolean onlyGrpc = config.etcdOnly() && !config.clientHttpUrls().isEmpty();
        PortLimits limits = limits();
        Plaintext plaintext =
                TlsSettings.allowsRemotePlaintext(config) ? Plaintext.ALL : Plaintext.LOOPBACK;
        listen(
                config.clientUrls(),
                plaintext,
                onlyGrpc ? ServedProtocols.GRPC : ServedProtocols.ALL,
                limits,
                clients);
        listen(config.clientHttpUrls(), plaintext, ServedProtocols.HTTP, limits, http);
        listen(
                config.metricsUrls(),
                Plaintext.ALL,
                ServedProtocols.HTTP,
                limits.withOneThread(),
                metrics);
    }

    /** An http URL among https ones accepts TLS too, and plaintext as {@code plaintext} allows. */
    private void listen(
            List<URI> urls,
            Plaintext plaintext,
            ServedProtocols protocols,
            PortLimits limits,
            List<ClientPort> ports) {
        PortServices transport =
                PortServices.of(List.of(), call -> new CompletableFuture<>())
                        .only(protocols)
                        .withKeepalive(keepalive());
        for (List<URI> group :
                urls.stream().collect(Collectors.groupingBy(URI::getScheme)).values()) {
            ClientPort port =
                    ClientPort.listen(
                            NodeAddresses.addresses(group),
                            NodeAddresses.portTls(config, urls),
                            NodeAddresses.secure(group) ? Plaintext.NONE : plaintext,
                            transport,
                            limits);
            ports.add(port);
            if (group.stream().anyMatch(url -> url.getPort() == 0)) {
                LOG.info("listening for clients on an ephemeral port: {}", port.addresses());
            }
        }
    }

    /**
     * Starts serving. With {@code --etcd-only}, clients wait until the member is {@code ready}, as
     * in etcd. Probes on the metrics port never wait.
     */
    void serve(PortServices content, HttpApi api, CompletableFuture<?> ready) {
        CompletableFuture<?> now = CompletableFuture.completedFuture(null);
        CompletableFuture<?> gate = config.etcdOnly() ? ready : now;
        clients.forEach(port -> port.serve(content, gate));
        http.forEach(port -> port.serve(PortServices.of(List.of(), api), gate));
        metrics.forEach(port -> port.serve(PortServices.of(List.of(), api.monitoring()), now));
    }

    /** See {@link ClientPort#refuseGrpc}. Does not block. */
    void refuseGrpc(boolean refuse) {
        clients.forEach(port -> port.refuseGrpc(refuse));
        http.forEach(port -> port.refuseGrpc(refuse));
    }

    private Keepalive keepalive() {
        return new Keepalive(
                config.find(EtcdKeys.GRPC_KEEPALIVE_MIN_TIME).orElseThrow(),
                config.find(EtcdKeys.GRPC_KEEPALIVE_INTERVAL).orElseThrow(),
                config.find(EtcdKeys.GRPC_KEEPALIVE_TIMEOUT).orElseThrow());
    }

    private PortLimits limits() {
        PortLimits limits =
                config.etcdOnly() ? EtcdWiring.portLimits(config) : PortLimits.defaults();
        long streams = config.find(EtcdKeys.MAX_CONCURRENT_STREAMS).orElseThrow();
        return streams == 0
                ? limits
                : limits.forMessages(
                        limits.messageBytesMax(), (int) Math.min(streams, STREAMS_MAX));
    }

    /** Closes the ports that are open. May be called again. */
    @Override
    public synchronized void close() {
        List<List<ClientPort>> all = List.of(clients, http, metrics);
        all.forEach(ports -> ports.forEach(ClientPort::stopAccepting));
        all.forEach(ports -> ports.forEach(ClientPort::close));
        all.forEach(List::clear);
    }
}
