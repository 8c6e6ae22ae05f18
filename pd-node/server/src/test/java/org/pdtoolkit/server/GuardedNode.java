package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.peer.Loopback;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.v3electionpb.ElectionGrpc;
import org.pdtoolkit.wire.v3lockpb.LockGrpc;

/** A real bootstrapped node in this process, and a client that calls any RPC or route by name. */
final class GuardedNode implements AutoCloseable {
    static final String NO_SPACE = "database space exceeded";

    private static final int TIMEOUT_SECONDS = 60;
    private static final Map<String, MethodDescriptor<?, ?>> METHODS =
            Stream.of(
                            AuthGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor(),
                            ElectionGrpc.getServiceDescriptor(),
                            HealthGrpc.getServiceDescriptor(),
                            KVGrpc.getServiceDescriptor(),
                            KeyspaceGrpc.getServiceDescriptor(),
                            LeaseGrpc.getServiceDescriptor(),
                            LockGrpc.getServiceDescriptor(),
                            MaintenanceGrpc.getServiceDescriptor(),
                            MetaStorageGrpc.getServiceDescriptor(),
                            PDGrpc.getServiceDescriptor(),
                            ResourceManagerGrpc.getServiceDescriptor(),
                            WatchGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, each -> each));

    /** The first response of a call, or its error. */
    record Response(boolean ok, String text) {
        /** Returns the first value of a field in a gRPC response. */
        String field(String name) {
            Matcher value = Pattern.compile("\\b" + name + ": \"?([^ \"]+)").matcher(text);
            assertTrue(value.find(), () -> "no " + name + " in " + text);
            return value.group(1);
        }
    }

    private final InetSocketAddress address =
            new InetSocketAddress("127.0.0.1", Loopback.candidate().getPort());
    private final NodeConfig config;
    private ManagedChannel channel;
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
        channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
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

    Response require(String endpoint, String request) {
        Response response = call(endpoint, request);
        assertTrue(response.ok(), endpoint + ": " + response.text());
        return response;
    }

    Response call(String endpoint, String request) {
        return call(endpoint, request, "");
    }

    /**
     * Calls an endpoint.
     *
     * @param endpoint {@code service/method}, or {@code METHOD /target}
     * @param request a message in protobuf's text format, or an HTTP body
     * @param token empty for an anonymous call
     */
    Response call(String endpoint, String request, String token) {
        String[] http = endpoint.split(" ");
        return http.length == 2
                ? http(http[0], http[1], request, token)
                : rpc(METHODS.get(endpoint), message(endpoint, request), token);
    }

    /**
     * Parses a request in protobuf text format, and fills in the cluster id if the message has a PD
     * request header.
     */
    Message message(String rpc, String text) {
        assertNotNull(METHODS.get(rpc), "add the service of " + rpc + " to GuardedNode.METHODS");
        Object prototype =
                ((MethodDescriptor.PrototypeMarshaller<?>) METHODS.get(rpc).getRequestMarshaller())
                        .getMessagePrototype();
        Message.Builder request = ((Message) prototype).newBuilderForType();
        boolean header = request.getDescriptorForType().findFieldByName("header") != null;
        try {
            TextFormat.merge(
                    header ? "header { cluster_id: " + clusterId + " } " + text : text, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(rpc + ": " + e.getMessage(), e);
        }
        return request.build();
    }

    @SuppressWarnings("unchecked")
    private <Q, A> Response rpc(MethodDescriptor<Q, A> method, Message request, String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        CompletableFuture<Response> first = new CompletableFuture<>();
        ClientCall<Q, A> call =
                channel.newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A message) {
                        String text =
                                TextFormat.printer()
                                        .emittingSingleLine(true)
                                        .printToString((Message) message);
                        first.complete(new Response(!text.contains("error {"), text));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(
                                new Response(
                                        status.isOk(),
                                        status.getCode() + " " + status.getDescription()));
                    }
                },
                headers);
        call.request(1);
        call.sendMessage((Q) request);
        call.halfClose();
        Response response = first.join();
        call.cancel("the first response is enough", null);
        return response;
    }

    private Response http(String method, String target, String body, String token) {
        try (RawHttp http = new RawHttp(address)) {
            http.send(
                    method,
                    target,
                    token.isEmpty() ? Map.of() : Map.of("Authorization", token),
                    body);
            RawHttp.Response answer = http.answer();
            String text =
                    answer.fields().containsKey("transfer-encoding")
                            ? shortChunk(http)
                            : answer.body();
            return new Response(answer.status() / 100 == 2, answer.status() + " " + text);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + target, e);
        }
    }

    /**
     * Returns the first chunk of a streamed response. Returns an empty string for a long chunk,
     * which is data and cannot be an error message.
     */
    private static String shortChunk(RawHttp http) throws IOException {
        int size = Integer.parseInt(http.until("\n", 1).strip(), 16);
        return size > 1_024 ? "" : http.until("\n", 1);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        node.close();
    }
}
