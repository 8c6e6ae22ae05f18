package org.pdtoolkit.server;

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
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.diagnosticspb.DiagnosticsGrpc;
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

/** A client that calls any RPC or route of one node by name. Not thread-safe. */
final class ApiClient implements AutoCloseable {
    private static final Map<String, MethodDescriptor<?, ?>> METHODS =
            Stream.of(
                            AuthGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor(),
                            DiagnosticsGrpc.getServiceDescriptor(),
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

    private final InetSocketAddress address;
    private final Map<String, String> ownHeaders;
    private final Supplier<String> clusterId;
    private final SocketFactory sockets;
    private final ManagedChannel channel;
    private RawHttp connection;
    private long lastUseNanos;

    /**
     * Creates a client.
     *
     * @param headers sent with every request
     */
    ApiClient(
            InetSocketAddress address,
            Optional<TlsFiles> tls,
            Map<String, String> headers,
            Supplier<String> clusterId) {
        this.address = address;
        this.ownHeaders = headers;
        this.clusterId = clusterId;
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address);
        channel =
                (tls.isPresent()
                                ? builder.sslContext(TlsContexts.grpc(tls))
                                : builder.usePlaintext())
                        .build();
        sockets =
                tls.isPresent()
                        ? TlsContexts.jdkClient(tls.get()).getSocketFactory()
                        : SocketFactory.getDefault();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Repeats a request until it succeeds. */
    Response await(String endpoint, String request) {
        return Await.value(endpoint, () -> call(endpoint, request), Response::ok);
    }

    Response require(String endpoint, String request) {
        Response response = call(endpoint, request);
        assertTrue(response.ok(), endpoint + ": " + response.text());
        return response;
    }

    Response call(String endpoint, String request) {
        return call(endpoint, request, Map.of());
    }

    /**
     * Calls an endpoint.
     *
     * @param endpoint {@code service/method}, or {@code METHOD /target}
     * @param request a message in protobuf's text format, or an HTTP body
     * @param headers HTTP headers or gRPC metadata, in addition to this client's own
     */
    Response call(String endpoint, String request, Map<String, String> headers) {
        Map<String, String> all = new HashMap<>(ownHeaders);
        all.putAll(headers);
        String[] words = endpoint.split(" ");
        return words.length == 2
                ? http(words[0], words[1], request, all)
                : rpc(METHODS.get(endpoint), message(endpoint, request), all);
    }

    /**
     * Parses a request in protobuf text format, and fills in the cluster id if the message has a PD
     * request header.
     */
    Message message(String rpc, String text) {
        assertNotNull(METHODS.get(rpc), "add the service of " + rpc + " to ApiClient.METHODS");
        Object prototype =
                ((MethodDescriptor.PrototypeMarshaller<?>) METHODS.get(rpc).getRequestMarshaller())
                        .getMessagePrototype();
        Message.Builder request = ((Message) prototype).newBuilderForType();
        boolean header = request.getDescriptorForType().findFieldByName("header") != null;
        try {
            TextFormat.merge(
                    header ? "header { cluster_id: " + clusterId.get() + " } " + text : text,
                    request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(rpc + ": " + e.getMessage(), e);
        }
        return request.build();
    }

    @SuppressWarnings("unchecked")
    private <Q, A> Response rpc(
            MethodDescriptor<Q, A> method, Message request, Map<String, String> fields) {
        Metadata headers = new Metadata();
        fields.forEach((name, value) ->
                headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        CompletableFuture<Response> first = new CompletableFuture<>();
        ClientCall<Q, A> call =
                channel.newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS));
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
        // Closing a sync stream ends it, which would race with its first response.
        if (!method.equals(PDGrpc.getSyncRegionsMethod())) {
            call.halfClose();
        }
        Response response = first.join();
        call.cancel("the first response is enough", null);
        return response;
    }

    private Response http(String method, String target, String body, Map<String, String> headers) {
        try {
            RawHttp http = connection();
            http.send(method, target, headers, body);
            RawHttp.Response answer = http.answer();
            boolean streamed = answer.fields().containsKey("transfer-encoding");
            String text = streamed ? shortChunk(http) : answer.body();
            if (streamed || "close".equals(answer.fields().get("connection"))) {
                disconnect();
            }
            lastUseNanos = System.nanoTime();
            return new Response(answer.status() / 100 == 2, answer.status() + " " + text);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + target, e);
        }
    }

    /** Reuses the HTTP connection, unless the server may have closed it as idle. */
    private RawHttp connection() throws IOException {
        if (System.nanoTime() - lastUseNanos > TimeUnit.SECONDS.toNanos(1)) {
            disconnect();
        }
        if (connection == null) {
            Socket socket = sockets.createSocket(address.getAddress(), address.getPort());
            socket.setTcpNoDelay(true);
            connection = new RawHttp(socket);
        }
        return connection;
    }

    private void disconnect() {
        try {
            if (connection != null) {
                connection.close();
            }
            connection = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
        disconnect();
    }
}
