package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.peer.Loopback;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.proxy.ProxyNode;

/** A real bootstrapped node in this process, with a client. */
final class GuardedNode implements AutoCloseable {
    static final String NO_SPACE = "database space exceeded";

    private static final int TIMEOUT_SECONDS = 60;
    private static final Pattern REGISTERED =
            Pattern.compile(
                    "grpc_server_started_total"
                            + "\\{grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"");

    private final Path directory;
    private final InetSocketAddress address =
            new InetSocketAddress("127.0.0.1", Loopback.candidate().getPort());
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
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--name=pd1");
        arguments.add("--data-dir=" + directory.resolve("data"));
        arguments.add("--client-urls=http://127.0.0.1:" + address.getPort());
        arguments.add("--peer-urls=http://127.0.0.1:" + Loopback.candidate().getPort());
        // Use a long lease, so that the node does not lose its leadership on a busy machine.
        arguments.add("--lease=" + TIMEOUT_SECONDS);
        arguments.add("--election-interval=10s");
        arguments.add("--bcrypt-cost=4");
        config = load(arguments);
        reloader =
                new ConfigReloader(arguments.toArray(String[]::new), Map.of(), config, () -> node);
        start();
        require(
                "pdpb.PD/Bootstrap",
                "store { id: 1 address: 'mock://1' version: '8.5.0' }"
                        + " region { id: 100 peers { id: 101 store_id: 1 } }");
        await(() -> call("pdpb.PD/GetStore", "store_id: 1").ok());
        require("POST /pd/api/v1/config", "{\"keyspace.wait-region-split\":false}");
    }

    private static NodeConfig load(List<String> arguments) {
        LoadResult loaded = ConfigLoader.load(arguments.toArray(String[]::new), Map.of());
        return assertInstanceOf(LoadResult.Start.class, loaded, loaded.toString()).config();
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
        int port = Loopback.candidate().getPort();
        proxy =
                ProxyLauncher.start(
                        load(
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
        await(() -> proxyClient.call("GET /pd/api/v1/ping", "").ok());
        return proxyClient;
    }

    private void start() {
        node = PdNode.start(config, this::wiring, failure -> {});
        client = new ApiClient(address, Optional.empty(), Map.of(), () -> clusterId);
        await(() -> call("pdpb.PD/GetMembers", "").text().contains(" leader {"));
        clusterId = call("pdpb.PD/GetMembers", "").field("cluster_id");
        await(() -> call("pdpb.PD/Tso", "count: 1").ok());
    }

    void restart() {
        close();
        start();
        await(() -> call("pdpb.PD/GetStore", "store_id: 1").ok());
    }

    InetSocketAddress address() {
        return address;
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            assertFalse(System.nanoTime() > deadline, "timed out waiting for the node");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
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
