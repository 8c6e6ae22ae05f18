package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.Transport;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.LeaderRpc;

/** A real pd-server with three stores and region 100, led by store 1. */
final class ReleasedPd implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private final String url = freeUrl();
    private final Connection connection =
            new Connection(Endpoint.parseList(url), "", "", "", LIMIT);
    private final PdClient client = new PdClient(connection);
    private final Process process;

    ReleasedPd(String binary, Path directory) throws IOException {
        new Cancellation().begin();
        process =
                new ProcessBuilder(
                                binary,
                                "--name=pd1",
                                "--data-dir=data",
                                "--client-urls=" + url,
                                "--peer-urls=" + freeUrl())
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
    }

    private static String freeUrl() throws IOException {
        try (ServerSocket socket = GrpcFrames.server()) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    String url() {
        return url;
    }

    PdClient client() {
        return client;
    }

    /** Returns a response, whatever its status. */
    Response get(String path) throws IOException {
        return Transport.network(connection)
                .http(
                        connection.endpoints().get(0),
                        new Request("get", "GET", path, null),
                        null,
                        LIMIT.toNanos());
    }

    /** Bootstraps the cluster, and returns when PD has evicted store 3, which is slow. */
    void fill() {
        await(() -> !client.members().leader().isEmpty());
        call("Bootstrap", proto(2, store(1), 3, proto(1, 100, 4, proto(1, 1, 2, 1), 5, peer(1))));
        for (int id = 1; id <= 3; id++) {
            call("PutStore", proto(2, store(id)));
        }
        await(() -> {
            heartbeats();
            return client.get("get the schedulers", SchedulingApi.SCHEDULERS)
                    .contains("balance-hot-region-scheduler");
        });
        Cli.run("-u", url, "scheduler", "add", PdReleasesTest.SLOW);
        await(() -> {
            heartbeats();
            return slowRecord().contains("[3]");
        });
    }

    String slowRecord() {
        return Json.compact(
                ClusterConfig.storedScheduler(
                        client, client.members().clusterId(), PdReleasesTest.SLOW));
    }

    private void heartbeats() {
        for (int id = 1; id <= 3; id++) {
            // The fields are the id, the capacity, the free space and the slow score.
            call(
                    "StoreHeartbeat",
                    proto(2, proto(1, id, 2, 1L << 40, 3, 1L << 39, 22, id == 3 ? 100 : 1)));
        }
        byte[] header = proto(1, Long.parseUnsignedLong(client.members().clusterId()));
        byte[] region = proto(1, 100, 4, proto(1, 5, 2, 2), 5, peer(1), 5, peer(2), 5, peer(3));
        new GrpcCall(connection)
                .upload(
                        "report",
                        connection.endpoints().get(0),
                        "pdpb.PD/RegionHeartbeat",
                        List.of(proto(1, header, 2, region, 3, peer(1))).iterator());
    }

    private static byte[] store(int id) {
        return proto(1, id, 2, "mock://store-" + id, 5, "6.5.0");
    }

    private static byte[] peer(int store) {
        return proto(1, 100 + store, 2, store);
    }

    private void call(String method, byte[] request) {
        LeaderRpc.call(client, method, method, new ProtoMessage(request));
    }

    private void await(Supplier<Boolean> condition) {
        assertTrue(
                Poller.until(
                        client,
                        LIMIT,
                        200,
                        () -> Cancellation.orElse(condition, false),
                        done -> done));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
