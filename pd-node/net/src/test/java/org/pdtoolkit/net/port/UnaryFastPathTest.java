package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.RawCall;

/** Calls a method on the unary fast path with gRPC's own client, which enforces the protocol. */
@Tag("slow")
class UnaryFastPathTest {
    private static final MethodDescriptor.Marshaller<BytesValue> BYTES =
            ProtoUtils.marshaller(BytesValue.getDefaultInstance());
    private static final MethodDescriptor<BytesValue, BytesValue> METHOD =
            MethodDescriptor.newBuilder(BYTES, BYTES)
                    .setFullMethodName("test.Fast/Call")
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();
    private static final Metadata.Key<String> TEXT = key("text");
    private static final Metadata.Key<byte[]> BINARY =
            Metadata.Key.of("data-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** For each call, whether it took the fast path, where a call has no deadline. */
    private final BlockingQueue<Boolean> direct = new LinkedBlockingQueue<>();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Status.Code> traced = new LinkedBlockingQueue<>();
    private final Set<SocketAddress> connections = ConcurrentHashMap.newKeySet();
    private volatile BiConsumer<ServerCall<BytesValue, BytesValue>, BytesValue> service =
            UnaryFastPathTest::reply;
    private volatile Metadata received;
    private ClientPort port;
    private ManagedChannel channel;

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private void open(boolean fast, int clientWindow) {
        ServerServiceDefinition definition =
                ServerServiceDefinition.builder("test.Fast").addMethod(METHOD, this::start).build();
        ServerStreamTracer.Factory tracers =
                new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String name, Metadata headers) {
                        return new ServerStreamTracer() {
                            @Override
                            public void streamClosed(Status status) {
                                traced.add(status.getCode());
                            }
                        };
                    }
                };
        UnaryFastPath path =
                new UnaryFastPath(Set.of(METHOD.getFullMethodName()), Set.of("except"));
        PortServices content =
                PortServices.of(List.of(() -> definition), call -> new CompletableFuture<>())
                        .tracedBy(tracers, ByteCount.NONE)
                        .withFastPath(fast ? path : UnaryFastPath.NONE);
        port = ClientPorts.open(Optional.empty(), content, PortLimits.defaults());
        NettyChannelBuilder client =
                NettyChannelBuilder.forAddress(port.addresses().get(0))
                        .usePlaintext()
                        .disableRetry();
        // Without a fixed window, the client pings to measure the bandwidth, as Go clients do.
        channel = (clientWindow == 0 ? client : client.flowControlWindow(clientWindow)).build();
    }

    private ServerCall.Listener<BytesValue> start(
            ServerCall<BytesValue, BytesValue> call, Metadata headers) {
        direct.add(Context.current().getDeadline() == null);
        connections.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        received = headers;
        if (headers.containsKey(key("refuse"))) {
            call.close(Status.PERMISSION_DENIED, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        call.request(2);
        return new ServerCall.Listener<>() {
            private BytesValue request;

            @Override
            public void onMessage(BytesValue message) {
                request = message;
            }

            @Override
            public void onHalfClose() {
                service.accept(call, request);
            }

            @Override
            public void onCancel() {
                events.add("cancelled " + call.isCancelled());
            }

            @Override
            public void onComplete() {
                events.add("complete");
            }
        };
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
    }

    private static void reply(ServerCall<BytesValue, BytesValue> call, BytesValue response) {
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        call.close(Status.OK, new Metadata());
    }

    private static BytesValue bytes(int size) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        return BytesValue.of(ByteString.copyFrom(value));
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.SECONDS);
    }

    private BytesValue call(Metadata headers, CallOptions options, BytesValue request) {
        Channel with =
                ClientInterceptors.intercept(
                        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        return ClientCalls.blockingUnaryCall(with, METHOD, options, request);
    }

    private Future<BytesValue> begin(BytesValue request) {
        return ClientCalls.futureUnaryCall(channel.newCall(METHOD, options()), request);
    }

    private static <T> Metadata metadata(Metadata.Key<T> key, T value) {
        Metadata metadata = new Metadata();
        metadata.put(key, value);
        return metadata;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_000, 65_535, 8 << 20})
    void concurrentResponsesOfAnySizeRespectFlowControl(int clientWindow) throws Exception {
        open(true, clientWindow);
        service =
                (call, request) -> {
                    int size = Integer.parseInt(request.getValue().toStringUtf8());
                    if (size % 2 == 0) {
                        reply(call, bytes(size));
                    } else {
                        CompletableFuture<Void> unused =
                                CompletableFuture.runAsync(() -> reply(call, bytes(size)));
                    }
                };
        Random random = new Random(clientWindow);
        int[] sizes = random.ints(300, 0, 18).map(bits -> random.nextInt(1 << bits)).toArray();
        List<Future<BytesValue>> responses = new ArrayList<>();
        for (int size : sizes) {
            responses.add(begin(BytesValue.of(ByteString.copyFromUtf8(Integer.toString(size)))));
        }
        for (int i = 0; i < sizes.length; i++) {
            assertEquals(bytes(sizes[i]), responses.get(i).get());
            assertEquals("complete", events.take());
            assertEquals(Status.Code.OK, traced.take());
        }
        assertEquals(Set.of(true), Set.copyOf(direct));
        assertEquals(1, connections.size());
    }

    @Test
    void aClientThatPingsAfterEveryResponseStaysConnected() {
        open(true, 0);
        for (int i = 0; i < 200; i++) {
            assertEquals(bytes(i), call(new Metadata(), options(), bytes(i)));
        }
        assertEquals(1, connections.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void metadataAndErrorsAreTheSameOnBothPaths(boolean fast) throws InterruptedException {
        open(fast, 0);
        Metadata headers = metadata(TEXT, "one");
        headers.put(TEXT, "two");
        call(headers, options(), bytes(1));
        assertEquals("one,two", String.join(",", received.getAll(TEXT)));
        assertEquals(Status.Code.OK, traced.take());

        assertEquals(
                Status.Code.PERMISSION_DENIED,
                failure(metadata(key("refuse"), "")).getStatus().getCode());
        assertEquals(Status.Code.PERMISSION_DENIED, traced.take());

        String description = "100 % wrong:\r\n\u00e9\u4e16";
        byte[] detail = {0, -1, 44, 10};
        service =
                (call, request) ->
                        call.close(
                                Status.NOT_FOUND.withDescription(description),
                                metadata(BINARY, detail));
        StatusRuntimeException refused = failure(new Metadata());
        assertEquals(Status.Code.NOT_FOUND, refused.getStatus().getCode());
        assertEquals(description, refused.getStatus().getDescription());
        assertArrayEquals(detail, refused.getTrailers().get(BINARY));

        service =
                (call, request) -> {
                    throw new IllegalStateException("planted");
                };
        assertEquals(Status.Code.INTERNAL, failure(new Metadata()).getStatus().getCode());
        assertEquals(List.of(fast, fast, fast, fast), List.copyOf(direct));
    }

    private StatusRuntimeException failure(Metadata headers) {
        return assertThrows(StatusRuntimeException.class, () -> call(headers, options(), bytes(1)));
    }

    @Test
    void unusualCallsAreLeftToGrpc() {
        open(true, 0);
        BytesValue small = bytes(100);
        assertEquals(small, call(metadata(key("except"), ""), options(), small));
        assertEquals(small, call(metadata(BINARY, new byte[] {1}), options(), small));
        assertArrayEquals(new byte[] {1}, received.get(BINARY));
        assertEquals(small, call(new Metadata(), options().withCompression("gzip"), small));
        assertEquals(bytes(50_000), call(new Metadata(), options(), bytes(50_000)));
        assertEquals(List.of(false, false, false, false), List.copyOf(direct));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 10_000})
    void aRequestMayArriveInAnyFrames(int frameMax) throws Exception {
        open(true, 0);
        ByteBuf request = Unpooled.buffer();
        RawCall.write(request, bytes(20).toByteArray());
        try (RawCall call = new RawCall(port, METHOD.getFullMethodName())) {
            call.sendInPieces(request, frameMax, new Random(1));
            assertEquals("0", call.end.get());
            assertArrayEquals(bytes(20).toByteArray(), call.responses.remove());
        }
    }

    @Test
    void cancellationReachesTheServiceAndItsLateResponseIsDropped() throws Exception {
        open(true, 0);
        BlockingQueue<ServerCall<BytesValue, BytesValue>> waiting = new LinkedBlockingQueue<>();
        service = (call, request) -> waiting.add(call);
        Future<BytesValue> response = begin(bytes(1));
        ServerCall<BytesValue, BytesValue> call = waiting.take();
        assertFalse(call.isCancelled());
        response.cancel(true);
        assertEquals("cancelled true", events.take());
        reply(call, bytes(100_000));

        service = UnaryFastPathTest::reply;
        assertEquals(bytes(2), begin(bytes(2)).get());
        assertEquals("complete", events.take());
        assertEquals(List.of(Status.Code.CANCELLED, Status.Code.OK), List.copyOf(traced));

        service = (next, request) -> waiting.add(next);
        Future<BytesValue> unused = begin(bytes(3));
        waiting.take();
        channel.shutdownNow();
        assertEquals("cancelled true", events.take());
        assertEquals(Set.of(true), Set.copyOf(direct));
    }

    /** So many responses are ready at once that the channel becomes unwritable within a frame. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCallOfABurstGetsItsOwnResponse(boolean fast) throws Exception {
        open(fast, 0);
        int calls = 500;
        List<Runnable> replies = new ArrayList<>();
        service =
                (call, request) -> {
                    replies.add(() -> reply(call, request));
                    if (replies.size() == calls) {
                        replies.forEach(Runnable::run);
                        replies.clear();
                    }
                };
        Random random = new Random(1);
        for (int burst = 0; burst < 20; burst++) {
            List<BytesValue> requests =
                    random.ints(calls, 0, 600).mapToObj(UnaryFastPathTest::bytes).toList();
            List<Future<BytesValue>> responses = requests.stream().map(this::begin).toList();
            for (int i = 0; i < calls; i++) {
                assertEquals(requests.get(i), responses.get(i).get());
            }
        }
        assertEquals(1, connections.size());
    }
}
