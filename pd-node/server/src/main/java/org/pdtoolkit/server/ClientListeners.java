package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.etcdapi.gateway.JsonGateway;
import org.pdtoolkit.etcdapi.gateway.LocalServices;
import org.pdtoolkit.net.observe.RpcMetrics;
import org.pdtoolkit.net.port.ByteCount;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.Keepalive;
import org.pdtoolkit.net.port.PortException;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.port.ServedProtocols;
import org.pdtoolkit.net.port.UnaryFastPath;
import org.pdtoolkit.net.rest.AccessRules;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.pdapi.grpc.PdServices;
import org.pdtoolkit.pdapi.http.PdApi;

/**
 * The client port with all gRPC services and HTTP endpoints, and the optional ports for HTTP and
 * for metrics.
 */
record ClientListeners(List<ClientPort> ports, LocalServices local, Optional<PdServices> pd)
        implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(ClientListeners.class);
    private static final int STREAMS_MAX = 100_000;

    /** Binds the ports and starts serving. */
    static ClientListeners open(NodeContext node, NodeWiring wiring) {
        NodeConfig config = node.config();

        Optional<PdServices> pd =
                wiring.placement().map(leader -> pdServices(node, wiring, leader));
        List<BindableService> services = new ArrayList<>(wiring.collect(Wiring::services));
        List<ServerInterceptor> before = wiring.collect(Wiring::interceptors);
        pd.ifPresent(
                joined ->
                        joined.services()
                                .forEach(
                                        service ->
                                                services.add(
                                                        () ->
                                                                ServerInterceptors.intercept(
                                                                        service, before))));
        // The last interceptor runs first, so roles are checked before a call is forwarded.
        List<ServerInterceptor> guards = new ArrayList<>();
        pd.ifPresent(joined -> guards.add(joined.proxyForwarding()));
        guards.addAll(wiring.collect(Wiring::guards));
        services.replaceAll(service -> () -> ServerInterceptors.intercept(service, guards));
        RpcMetrics calls = new RpcMetrics(services, node.metrics());
        LocalServices local = LocalServices.open(services, List.of(calls));

        boolean split = !config.clientHttpUrls().isEmpty();
        HttpApi http =
                new HttpApi(
                        new AccessRules(
                                config.cors(),
                                config.hostWhitelist(),
                                Stream.concat(
                                                config.clientUrls().stream(),
                                                config.clientHttpUrls().stream())
                                        .allMatch(url -> url.getScheme().equals("https"))),
                        wiring.collect(Wiring::endpoints),
                        gateway(config, local),
                        wiring.placement().map(leader -> pdApi(node, leader)));
        PortServices content =
                PortServices.of(services, http)
                        .tracedBy(calls, new ByteCount(calls::received, calls::sent))
                        .withKeepalive(keepalive(config))
                        .withFastPath(config.unaryFastPath() ? fastPath() : UnaryFastPath.NONE);
        PortServices there =
                split && config.etcdOnly() ? content.only(ServedProtocols.GRPC) : content;
        return new ClientListeners(ports(node, there, http), local, pd);
    }

    /**
     * Opens all ports. With {@code --etcd-only}, clients wait until the member is ready, as in
     * etcd. Probes on the metrics port never wait.
     */
    private static List<ClientPort> ports(NodeContext node, PortServices content, HttpApi http) {
        NodeConfig config = node.config();
        CompletableFuture<?> open = CompletableFuture.completedFuture(null);
        CompletableFuture<?> gate = config.etcdOnly() ? node.runtime().ready() : open;
        PortLimits limits = limits(config);
        List<ClientPort> ports = new ArrayList<>();
        try {
            listen(config, config.clientUrls(), content, limits, gate, ports);
            listen(config, config.clientHttpUrls(), onlyHttp(http), limits, gate, ports);
            listen(
                    config,
                    config.metricsUrls(),
                    onlyHttp(http.monitoring()),
                    limits.withOneThread(),
                    open,
                    ports);
        } catch (PortException e) {
            ports.forEach(ClientPort::close);
            throw e;
        }
        return ports;
    }

    private static PortServices onlyHttp(HttpHandler handler) {
        return PortServices.of(List.of(), handler).only(ServedProtocols.HTTP);
    }

    private static HttpHandler gateway(NodeConfig config, LocalServices local) {
        return config.find(EtcdKeys.ENABLE_GRPC_GATEWAY).orElseThrow()
                ? new JsonGateway(local.channel(), local.executor())
                : call ->
                        CompletableFuture.completedFuture(
                                HttpResponses.plain(404, "404 page not found\n"));
    }

    /** Returns the frequent, short calls. A forwarded call needs its deadline from gRPC. */
    private static UnaryFastPath fastPath() {
        return new UnaryFastPath(
                Set.of(
                        "pdpb.PD/GetRegion",
                        "pdpb.PD/GetPrevRegion",
                        "pdpb.PD/GetRegionByID",
                        "pdpb.PD/ScanRegions",
                        "pdpb.PD/BatchScanRegions",
                        "etcdserverpb.KV/Range",
                        "etcdserverpb.KV/Put",
                        "etcdserverpb.KV/DeleteRange",
                        "etcdserverpb.KV/Txn"),
                Set.of(PdServices.FORWARDED_HOST));
    }

    private static Keepalive keepalive(NodeConfig config) {
        return new Keepalive(
                config.find(EtcdKeys.GRPC_KEEPALIVE_MIN_TIME).orElseThrow(),
                config.find(EtcdKeys.GRPC_KEEPALIVE_INTERVAL).orElseThrow(),
                config.find(EtcdKeys.GRPC_KEEPALIVE_TIMEOUT).orElseThrow());
    }

    private static PortLimits limits(NodeConfig config) {
        PortLimits limits =
                config.etcdOnly() ? EtcdWiring.portLimits(config) : PortLimits.defaults();
        long streams = config.find(EtcdKeys.MAX_CONCURRENT_STREAMS).orElseThrow();
        return streams == 0
                ? limits
                : limits.forMessages(
                        limits.messageBytesMax(), (int) Math.min(streams, STREAMS_MAX));
    }

    /**
     * Opens one port for the http URLs and one for the https URLs, and adds them to {@code ports}.
     */
    private static void listen(
            NodeConfig config,
            List<URI> urls,
            PortServices content,
            PortLimits limits,
            CompletableFuture<?> gate,
            List<ClientPort> ports) {
        for (List<URI> group :
                urls.stream().collect(Collectors.groupingBy(URI::getScheme)).values()) {
            ClientPort port =
                    ClientPort.start(
                            NodeAddresses.addresses(group),
                            NodeAddresses.portTls(config, group),
                            content,
                            limits,
                            gate);
            ports.add(port);
            if (group.stream().anyMatch(url -> url.getPort() == 0)) {
                LOG.info("listening for clients on an ephemeral port: {}", port.addresses());
            }
        }
    }

    private static PdServices pdServices(
            NodeContext node, NodeWiring wiring, PlacementWiring leader) {
        return new PdServices(
                leader.leadership(),
                leader.cluster(),
                node.runtime().consensus().memberId(),
                wiring.collect(Wiring::calls),
                node.tls());
    }

    private static PdApi pdApi(NodeContext node, PlacementWiring leader) {
        return new PdApi(
                leader.leadership(),
                leader.memberClient(),
                node.config().name(),
                node.runtime().consensus().memberId(),
                node.threads().timer());
    }

    @Override
    public void close() {
        ports.forEach(ClientPort::stopAccepting);
        ports.forEach(ClientPort::close);
        local.close();
        pd.ifPresent(PdServices::close);
    }
}
