package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.etcdapi.gateway.JsonGateway;
import org.pdtoolkit.etcdapi.gateway.LocalServices;
import org.pdtoolkit.net.observe.RpcMetrics;
import org.pdtoolkit.net.port.ByteCount;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.port.UnaryFastPath;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.pdapi.grpc.PdServices;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.server.observe.ClientMemoryMetrics;

/**
 * The client port with all gRPC services and HTTP endpoints, and the optional ports for HTTP and
 * for metrics.
 */
record ClientListeners(
        NodePorts ports, LocalServices local, Optional<PdServices> pd, MemberGate gate)
        implements AutoCloseable {

    /** Binds the ports, unless they are bound, and starts serving. */
    static ClientListeners open(NodeContext node, NodeWiring wiring, NodePorts ports) {
        ports.listen();
        NodeConfig config = node.config();

        Optional<PdServices> pd =
                wiring.placement().map(leader -> pdServices(node, wiring, leader));
        List<BindableService> services = new ArrayList<>(wiring.collect(Wiring::services));
        List<ServerInterceptor> before = new ArrayList<>(wiring.collect(Wiring::interceptors));
        before.add(new WaitingCalls());
        pd.ifPresent(joined ->
                joined.services()
                        .forEach(service ->
                                services.add(() -> ServerInterceptors.intercept(service, before))));
        // The last interceptor runs first: the state, the roles, and forwarding to the leader.
        List<ServerInterceptor> guards = new ArrayList<>();
        pd.ifPresent(joined -> guards.add(joined.proxyForwarding()));
        guards.addAll(wiring.collect(Wiring::guards));
        MemberGate gate = new MemberGate(node, ports);
        guards.add(gate);
        services.replaceAll(service -> () -> ServerInterceptors.intercept(service, guards));
        ClientMemoryMetrics.register(node.metrics());
        long plaintextUrls = NodeAddresses.urlsWithoutCertificate(config);
        node.metrics()
                .gauge(
                        "pd_client_plaintext_urls",
                        "Number of http URLs at which other hosts avoid the required"
                                + " client certificate.",
                        () -> plaintextUrls);
        RpcMetrics calls = new RpcMetrics(services, node.metrics());
        LocalServices local = LocalServices.open(services, List.of(calls));

        HttpApi http =
                new HttpApi(
                        NodeAddresses.accessRules(config),
                        wiring.collect(Wiring::endpoints),
                        gateway(config, local),
                        wiring.placement().map(leader -> pdApi(node, leader)));
        PortServices content =
                PortServices.of(services, gate.withState(http))
                        .tracedBy(calls, new ByteCount(calls::received, calls::sent))
                        .withFastPath(config.unaryFastPath() ? fastPath() : UnaryFastPath.NONE);
        ports.serve(content, http, node.runtime().ready());
        return new ClientListeners(ports, local, pd, gate);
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

    private static PdServices pdServices(
            NodeContext node, NodeWiring wiring, PlacementWiring leader) {
        return new PdServices(
                leader.admission(),
                node.runtime().consensus().memberId(),
                wiring.collect(Wiring::calls),
                node.members());
    }

    private static PdApi pdApi(NodeContext node, PlacementWiring leader) {
        return new PdApi(
                leader.leadership(),
                leader.driver().writes(),
                leader.memberClient(),
                node.config().name(),
                node.runtime().consensus().memberId(),
                node.threads().timer());
    }

    @Override
    public void close() {
        ports.close();
        gate.close();
        local.close();
        pd.ifPresent(PdServices::close);
    }
}
