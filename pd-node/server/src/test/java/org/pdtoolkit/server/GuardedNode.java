package org.pdtoolkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.tests.support.Ports;

/** A real bootstrapped node in this process, with a client. */
final class GuardedNode implements AutoCloseable {
    static final String NO_SPACE = "database space exceeded";

    private static final Pattern REGISTERED =
            Pattern.compile(
                    "grpc_server_started_total"
                            + "\\{grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"");

    private final Path directory;
    private final InetSocketAddress address = new InetSocketAddress("127.0.0.1", Ports.free(1));
    private final NodeConfig config;
    private final ConfigReloader reloader;
    private ApiClient client;
    private volatile PdNode node;
    private Router router;
    private ProxyNode proxy;
    private ApiClient proxyClient;
    private String clusterId = "0";

    GuardedNode(Path directory, String... flags) {
        this.directory = directory;
        List<String> arguments =
                TestNodes.flags(
                        "pd1",
                        directory.resolve("data"),
                        "http://127.0.0.1:" + address.getPort(),
                        TestNodes.url("http"),
                        List.of(flags));
        config = TestNodes.load(arguments);
        reloader =
                new ConfigReloader(arguments.toArray(String[]::new), Map.of(), config, () -> node);
        start();
        require("pdpb.PD/Bootstrap", TestNodes.BOOTSTRAP);
        TestNodes.awaitOk(client, "pdpb.PD/GetStore", "store_id: 1");
        require("POST /pd/api/v1/config", "{\"keyspace.wait-region-split\":false}");
    }

    /** Returns the usual wiring, and a part that captures the router of the client port. */
    private NodeWiring wiring(NodeContext context) {
        NodeWiring usual = NodeWiring.of(context, reloader);
        List<Wiring> all = new ArrayList<>(usual.all());
        all.add(
                new Wiring() {
                    @Override
                    public List<HttpEndpoints> endpoints() {
                        return List.of(serving -> router = serving);
                    }
                });
        return new NodeWiring(all, usual.placement());
    }

    /** Returns the HTTP routes that the node has registered, as "METHOD path". */
    List<String> routes() {
        return router.routes();
    }

    /** Returns the RPCs that the node has registered, each of which has metrics from the start. */
    List<String> rpcs() {
        try {
            return REGISTERED
                    .matcher(RawHttp.get(address, "/metrics").body())
                    .results()
                    .map(rpc -> rpc.group(2) + "/" + rpc.group(1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a read-only proxy in front of the node and returns its client. Call only once. */
    ApiClient readOnlyProxy() {
        int port = Ports.free(1);
        proxy =
                ProxyLauncher.start(
                        TestNodes.load(
                                List.of(
                                        "--proxy=readonly",
                                        "--data-dir=" + directory.resolve("proxy"),
                                        "--client-urls=http://127.0.0.1:" + port,
                                        "--endpoints=http://127.0.0.1:" + address.getPort())));
        proxyClient =
                new ApiClient(
                        new InetSocketAddress("127.0.0.1", port),
                        Optional.empty(),
                        Map.of(),
                        () -> clusterId);
        TestNodes.awaitOk(proxyClient, "GET /pd/api/v1/ping", "");
        return proxyClient;
    }

    private void start() {
        node = PdNode.start(config, this::wiring, failure -> {});
        client = new ApiClient(address, Optional.empty(), Map.of(), () -> clusterId);
        clusterId = TestNodes.awaitClusterId(client);
        TestNodes.awaitOk(client, "pdpb.PD/Tso", "count: 1");
    }

    void restart() {
        close();
        start();
        TestNodes.awaitOk(client, "pdpb.PD/GetStore", "store_id: 1");
    }

    InetSocketAddress address() {
        return address;
    }

    ApiClient client() {
        return client;
    }

    Response require(String endpoint, String request) {
        return client.require(endpoint, request);
    }

    Response call(String endpoint, String request) {
        return client.call(endpoint, request);
    }

    @Override
    public void close() {
        if (proxy != null) {
            proxyClient.close();
            proxy.close();
        }
        client.close();
        node.close();
    }
}
