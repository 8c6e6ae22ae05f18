package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.peer.Loopback;
import org.pdtoolkit.server.ApiClient.Response;

/** A real bootstrapped node in this process, with a client. */
final class GuardedNode implements AutoCloseable {
    static final String NO_SPACE = "database space exceeded";

    private static final int TIMEOUT_SECONDS = 60;
    private final InetSocketAddress address =
            new InetSocketAddress("127.0.0.1", Loopback.candidate().getPort());
    private final NodeConfig config;
    private ApiClient client;
    private PdNode node;
    private String clusterId = "0";

    GuardedNode(Path directory, String... flags) {
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--name=pd1");
        arguments.add("--data-dir=" + directory.resolve("data"));
        arguments.add("--client-urls=http://127.0.0.1:" + address.getPort());
        arguments.add("--peer-urls=http://127.0.0.1:" + Loopback.candidate().getPort());
        // Use a long lease, so that the node does not lose its leadership on a busy machine.
        arguments.add("--lease=" + TIMEOUT_SECONDS);
        arguments.add("--election-interval=10s");
        arguments.add("--bcrypt-cost=4");
        LoadResult loaded = ConfigLoader.load(arguments.toArray(String[]::new), Map.of());
        config = assertInstanceOf(LoadResult.Start.class, loaded, loaded.toString()).config();
        start();
        require(
                "pdpb.PD/Bootstrap",
                "store { id: 1 address: 'mock://1' version: '8.5.0' }"
                        + " region { id: 100 peers { id: 101 store_id: 1 } }");
        await(() -> call("pdpb.PD/GetStore", "store_id: 1").ok());
        require("POST /pd/api/v1/config", "{\"keyspace.wait-region-split\":false}");
    }

    private void start() {
        node = PdNode.start(config, failure -> {});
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
        client.close();
        node.close();
    }
}
