package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * The stores and clients of one scene. Its clock runs only while a request is under way, and not
 * while the request is built or the response is parsed.
 */
final class CaseClient implements AutoCloseable {
    static final int REGIONS_PER_TABLE = 10;

    private static final MethodDescriptor.Marshaller<byte[]> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] value) {
                    return new ByteArrayInputStream(value);
                }

                @Override
                public byte[] parse(InputStream stream) {
                    try {
                        return stream.readAllBytes();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

    /** The number of regions, stores or other items in the scene. */
    final int size;

    /** A region that has an operator. */
    long scattered;

    private final ProcessCluster cluster;
    private final String url;
    private final Channel channel;
    private final HttpSender http;
    private final List<String> ctl = new ArrayList<>();
    private final Map<String, BlockingClientCall<byte[], byte[]>> streams = new HashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private RegionLoader loader;
    private Future<?> storeHeartbeats;
    private BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> heartbeats;
    private long nanos;

    /** The latest response, for an error message. */
    private Object last;

    /** Starts the cluster, which it also closes, and connects to its leader. */
    CaseClient(ProcessCluster cluster, Optional<TlsFiles> tls, String program, int size) {
        this.cluster = cluster;
        this.size = size;
        cluster.start();
        url = cluster.leaderUrl();
        channel = cluster.channel(url);
        http = TlsContexts.http(tls, Await.LIMIT);
        ctl.addAll(List.of(program, "-u", url));
        tls.ifPresent(files -> ctl.addAll(ProcessCluster.flags(files)));
    }

    /** Bootstraps the cluster. Each store then sends a heartbeat every ten seconds. */
    void bootstrap(int regions, int stores) throws InterruptedException, StatusException {
        loader = RegionLoader.fill(channel, regions, stores, REGIONS_PER_TABLE);
        AtomicInteger turn = new AtomicInteger();
        long period = RegionLoader.STORE_HEARTBEAT_MILLIS / stores;
        storeHeartbeats =
                timer.scheduleWithFixedDelay(
                        () -> loader.reportStore(turn.getAndIncrement() % stores),
                        period,
                        period,
                        TimeUnit.MILLISECONDS);
    }

    RegionLoader loader() {
        return loader;
    }

    /** Returns the stream for the region heartbeats of the first store. */
    BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> heartbeats() {
        if (heartbeats == null) {
            heartbeats = PDGrpc.newBlockingV2Stub(channel).regionHeartbeat();
        }
        return heartbeats;
    }

    Channel channel() {
        return channel;
    }

    /** Runs a case once, and returns its milliseconds. Throws if it rejects the response. */
    double time(Cases.Step step, int run) throws Exception {
        nanos = 0;
        if (!step.run(this, run)) {
            String text = String.valueOf(last);
            throw new IllegalStateException(
                    "unexpected response: " + text.substring(0, Math.min(text.length(), 300)));
        }
        if (storeHeartbeats.isDone()) {
            throw new IllegalStateException(
                    "a store heartbeat failed", storeHeartbeats.exceptionNow());
        }
        return nanos / 1e6;
    }

    /** Counts the whole time of an action. */
    <T> T timed(Callable<T> action) throws Exception {
        long before = nanos;
        long from = System.nanoTime();
        T result = action.call();
        nanos = before + System.nanoTime() - from;
        return result;
    }

    /** Leaves the requests of an action out of the time. */
    <T> T untimed(Callable<T> action) throws Exception {
        long before = nanos;
        T result = action.call();
        nanos = before;
        return result;
    }

    /** Sends a request in protobuf's text format, to which the header is added. */
    <Q extends Message, R extends Message> R rpc(
            MethodDescriptor<Q, R> method, String format, Object... values) throws Exception {
        Message.Builder request = method.parseRequest(InputStream.nullInputStream()).toBuilder();
        FieldDescriptor header = request.getDescriptorForType().findFieldByName("header");
        TextFormat.merge(
                (header == null
                                ? ""
                                : "header { cluster_id: "
                                        + Long.toUnsignedString(cluster.header().getClusterId())
                                        + " } ")
                        + format.formatted(Stream.of(values).map(CaseClient::literal).toArray()),
                request);
        return send(method, request.build());
    }

    private static Object literal(Object value) {
        return switch (value) {
            case ByteString bytes -> '"' + TextFormat.escapeBytes(bytes) + '"';
            case Message message -> TextFormat.printer().printToString(message);
            default -> value;
        };
    }

    /**
     * Sends a request, on the method's open stream if it has one, and returns the next response.
     */
    <R extends Message> R send(MethodDescriptor<?, R> method, Message request) throws Exception {
        byte[] bytes = request.toByteArray();
        MethodDescriptor<byte[], byte[]> raw = method.toBuilder(BYTES, BYTES).build();
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            CallOptions options =
                    CallOptions.DEFAULT
                            .withDeadlineAfter(Await.LIMIT)
                            .withMaxInboundMessageSize(Integer.MAX_VALUE);
            return parse(
                    method,
                    timed(() -> ClientCalls.blockingUnaryCall(channel, raw, options, bytes)));
        }
        BlockingClientCall<byte[], byte[]> stream =
                streams.computeIfAbsent(
                        method.getFullMethodName(),
                        unused ->
                                ClientCalls.blockingBidiStreamingCall(
                                        channel, raw, CallOptions.DEFAULT));
        timed(() -> stream.write(bytes));
        return next(method);
    }

    /** Returns the next response on the method's open stream. */
    <R extends Message> R next(MethodDescriptor<?, R> method) throws Exception {
        return parse(
                method,
                timed(() ->
                        streams.get(method.getFullMethodName())
                                .read(Await.SECONDS, TimeUnit.SECONDS)));
    }

    /** Parses a response, and throws if its header has an error. */
    private <R extends Message> R parse(MethodDescriptor<?, R> method, byte[] bytes)
            throws IOException {
        if (bytes == null) {
            throw new IOException("the server closed the stream of " + method.getFullMethodName());
        }
        R response = method.parseResponse(new ByteArrayInputStream(bytes));
        last = response;
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        if (field != null
                && response.getField(field) instanceof ResponseHeader header
                && header.hasError()) {
            throw new IOException(method.getFullMethodName() + ": " + header.getError());
        }
        return response;
    }

    /**
     * Sends an HTTP request that must succeed, and returns the body.
     *
     * @param path absolute, or relative to {@code /pd/api/v1/}
     */
    String http(String method, String path, String body) throws Exception {
        ClassicHttpRequest request =
                HttpSender.request(method, path.startsWith("/") ? path : "/pd/api/v1/" + path);
        if (!body.isEmpty()) {
            request.setEntity(new StringEntity(body, ContentType.APPLICATION_JSON));
        }
        HttpHost host = HttpHost.create(url);
        byte[] bytes =
                timed(() ->
                        http.exchange(
                                host,
                                request,
                                Await.LIMIT,
                                response -> {
                                    byte[] content =
                                            response.getEntity().getContent().readAllBytes();
                                    if (response.getCode() != 200) {
                                        throw new IOException(
                                                request
                                                        + ": "
                                                        + response.getCode()
                                                        + " "
                                                        + new String(
                                                                content, StandardCharsets.UTF_8));
                                    }
                                    return content;
                                }));
        return text(bytes);
    }

    /** Runs pdctl or pd-ctl, which must succeed, and returns its standard output. */
    String command(String words) throws Exception {
        Path output = cluster.spec().directory().resolve("ctl.out");
        ProcessBuilder command =
                Programs.command(ctl, List.of(words.split(" "))).redirectOutput(output.toFile());
        Path errors = output.resolveSibling("ctl.err");
        int code = timed(() -> command.redirectError(errors.toFile()).start().waitFor());
        if (code != 0) {
            throw new IOException("exit code " + code + ": " + Files.readString(errors));
        }
        return text(Files.readAllBytes(output));
    }

    private String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        last = text;
        return text;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        http.close();
        cluster.close();
    }
}
