package org.pdtoolkit.tests.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.net.support.RawCall;
import org.pdtoolkit.tests.process.EtcdSession;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCancelRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/** Clients that leak or stop reading get errors, and the member and the proxy keep serving. */
@Tag("long")
class ClientLimitsTest {
    private static final String WATCH = "etcdserverpb.Watch/Watch";
    private static final ByteString LARGE = ByteString.copyFromUtf8("large");

    @TempDir static Path directory;
    @AutoClose private static ProcessCluster cluster;
    private static NodeProcess proxy;
    private static String memberUrl;
    private static String proxyUrl;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final CompletableFuture<Status> firstEnd = new CompletableFuture<>();

    @BeforeAll
    static void start() {
        cluster = SmallHeaps.start(1, directory, SmallHeaps.SLOW_ELECTIONS);
        memberUrl = cluster.leaderUrl();
        proxyUrl = cluster.clientUrl("proxy");
        proxy = cluster.addProxy("proxy", "--proxy=on", "--endpoints=" + memberUrl);
        proxy.start();
        for (int i = 0; i < 3; i++) {
            KVGrpc.newBlockingStub(cluster.channel(memberUrl))
                    .put(PutRequest.newBuilder().setKey(LARGE).setValue(key(1_000_000)).build());
        }
        Await.until("the proxy", () -> cluster.endpoints().members(proxyUrl).isPresent());
    }

    @AfterEach
    void othersAreServedAndTheMemoryIsReleased() throws IOException {
        try {
            Await.until("a response", () -> cluster.endpoints().members(proxyUrl).isPresent());
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        cluster.nodes().forEach(SmallHeaps::assertHealthy);
        SmallHeaps.assertHealthy(proxy);
        Await.until("the release", () -> metric("pd_client_memory_bytes") == 0);
    }

    private static long metric(String name) {
        return SmallHeaps.http(memberUrl, "GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .map(line -> Long.valueOf(line.substring(line.indexOf(' ') + 1)))
                .reduce(Long::sum)
                .orElseThrow();
    }

    private static ByteString key(int bytes) {
        return ByteString.copyFromUtf8("k".repeat(bytes));
    }

    private static WatchRequest watch(ByteString key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder()
                                .setKey(key)
                                .setStartRevision(key.equals(LARGE) ? 1 : 0))
                .build();
    }

    private ManagedChannel connect(String url) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(SmallHeaps.address(url))
                        .usePlaintext()
                        .flowControlWindow(64 << 10)
                        .build();
        channels.add(channel);
        return channel;
    }

    /**
     * Starts a call whose responses are never read. Only a request other than a put is complete.
     */
    private void leak(ManagedChannel channel, String method, MessageLite... requests) {
        ClientCall<byte[], byte[]> call =
                channel.newCall(
                        MethodDescriptor.newBuilder(
                                        RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                                .setType(MethodDescriptor.MethodType.UNKNOWN)
                                .setFullMethodName(method)
                                .build(),
                        CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        firstEnd.complete(status);
                    }
                },
                new Metadata());
        for (MessageLite request : requests) {
            call.sendMessage(request.toByteArray());
        }
        if (requests.length > 0 && !(requests[0] instanceof PutRequest)) {
            call.halfClose();
        }
    }

    private void assertRefused(String text) throws Exception {
        Status status = firstEnd.get(Await.SECONDS, TimeUnit.SECONDS);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, status.getCode(), status::toString);
        assertTrue(status.getDescription().contains(text), status::toString);
    }

    @Test
    void watchesAreRefusedUntilOneIsCancelled() throws Exception {
        try (EtcdSession leaking = EtcdSession.anonymous(memberUrl);
                EtcdSession other = EtcdSession.anonymous(memberUrl)) {
            BlockingClientCall<WatchRequest, WatchResponse> stream = leaking.watch();
            String refusal = "";
            for (int i = 0; i < 100 && refusal.isEmpty(); i++) {
                stream.write(watch(key(500_000)));
                refusal = stream.read().getCancelReason();
            }
            assertTrue(refusal.startsWith("too many watches"), refusal);
            BlockingClientCall<WatchRequest, WatchResponse> small = other.watch();
            small.write(watch(key(10)));
            assertFalse(small.read().getCanceled());
            stream.write(
                    WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                            .build());
            assertTrue(stream.read().getCanceled());
            stream.write(watch(key(500_000)));
            assertFalse(stream.read().getCanceled());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "v3electionpb.Election/Observe, 1",
        "v3lockpb.Lock/Lock, 1",
        "meta_storagepb.MetaStorage/Watch, 2"
    })
    void theKeysOfWaitingCallsAreBounded(String method, int keyField) throws Exception {
        ManagedChannel channel = connect(memberUrl);
        UnknownFieldSet request =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(keyField, key(100_000))
                        .build();
        for (int i = 0; i < 60; i++) {
            leak(channel, method, request);
        }
        assertRefused("too many watches and waiting calls");
    }

    @ParameterizedTest
    @CsvSource({"pdpb.PD/Tso, 9, open calls", "pdpb.PD/WatchGlobalConfig, 5, waiting calls"})
    void idleStreamsAreBounded(String method, int connections, String text) throws Exception {
        for (int i = 0; i < connections; i++) {
            ManagedChannel channel = connect(memberUrl);
            for (int k = 0; k < 1_000; k++) {
                leak(channel, method);
            }
        }
        assertRefused(text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreadResponsesAreBounded(boolean throughProxy) throws Exception {
        ManagedChannel channel = connect(throughProxy ? proxyUrl : memberUrl);
        for (int i = 0; i < 300; i++) {
            leak(channel, "etcdserverpb.KV/Range", RangeRequest.newBuilder().setKey(LARGE).build());
        }
        assertRefused("");
    }

    @Test
    void unfinishedRequestsAreBounded() throws Exception {
        ManagedChannel channel = connect(memberUrl);
        for (int i = 0; i < 80; i++) {
            leak(
                    channel,
                    "etcdserverpb.KV/Put",
                    PutRequest.newBuilder().setKey(key(1_000_000)).build());
        }
        assertRefused("");
    }

    @Test
    void unreadEventsAreBounded() {
        long before = metric("pd_client_memory_refusals_total");
        ManagedChannel channel = connect(memberUrl);
        for (int i = 0; i < 150; i++) {
            leak(channel, WATCH, watch(LARGE), watch(LARGE));
        }
        Await.until("a reset", () -> metric("pd_client_memory_refusals_total") > before);
    }

    @Test
    void unreadGatewayEventsAreBounded() throws IOException {
        String body = "{\"create_request\":{\"key\":\"bGFyZ2U=\",\"start_revision\":1}}".repeat(3);
        leakHttp(
                "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);
    }

    @Test
    void httpHeadersAreBounded() throws IOException {
        leakHttp("GET /version HTTP/1.1\r\n" + "a:b\r\n".repeat(5_000));
    }

    private void leakHttp(String request) throws IOException {
        long before = metric("pd_client_memory_refusals_total");
        byte[] head = request.getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < 50; i++) {
            Socket socket = new Socket();
            sockets.add(socket);
            socket.setReceiveBufferSize(4_096);
            socket.connect(SmallHeaps.address(memberUrl));
            try {
                socket.getOutputStream().write(head);
            } catch (SocketException refused) {
                // The member has closed the connection before the end of the request.
            }
        }
        Await.until("a refusal", () -> metric("pd_client_memory_refusals_total") > before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pdpb.PD/Tso",
                "pdpb.PD/RegionHeartbeat",
                "pdpb.PD/QueryRegion",
                "pdpb.PD/Unknown",
                WATCH
            })
    void aResetFollowsTheTrailers(String method) throws Exception {
        for (String url : List.of(memberUrl, proxyUrl)) {
            try (RawCall call = new RawCall(SmallHeaps.address(url), method)) {
                if (!method.endsWith("Unknown")) {
                    ByteBuf malformed = Unpooled.buffer();
                    RawCall.write(malformed, new byte[] {-1});

                    call.send(malformed);
                }
                assertEquals(0, call.reset.get(Await.SECONDS, TimeUnit.SECONDS));
                assertTrue(call.end.join().matches("[0-9]+"), call.end.join());
            }
        }
    }
}
