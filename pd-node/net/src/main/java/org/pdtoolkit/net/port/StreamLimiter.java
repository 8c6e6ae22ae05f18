package org.pdtoolkit.net.port;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Charges the HTTP/2 streams of one connection to {@link ClientMemory}, whether gRPC, a fast path
 * or the proxy serves them. A stream for which there is no room ends with RESOURCE_EXHAUSTED.
 *
 * <p>Runs on the connection's event loop.
 */
final class StreamLimiter extends Http2FrameListenerDecorator {
    /** Estimated heap size of a call whose messages are at most {@link #INCLUDED_BYTES} long. */
    private static final int CALL_BYTES = 3 << 10;

    private static final int INCLUDED_BYTES = 512;
    private static final int HEADER_BYTES = 96;

    /** While buffers are scarce, a stream is reset if its client reads nothing for this long. */
    private static final int STALLED_SECONDS_MAX = 10;

    private final Http2ConnectionHandler grpc;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;
    private final ClientAccounts accounts;
    private final PortHandlers handlers;

    /** The streams that have had buffered bytes since the last {@link #check}. */
    private final Set<Usage> buffering = new HashSet<>();

    private ChannelHandlerContext context;
    private boolean checkScheduled;

    private StreamLimiter(
            Http2ConnectionHandler grpc, PortHandlers handlers, ClientAccounts accounts) {
        super(grpc.decoder().frameListener());
        this.grpc = grpc;
        this.connection = grpc.connection();
        this.key = connection.newKey();
        this.accounts = accounts;
        this.handlers = handlers;
        connection
                .remote()
                .flowController(
                        new MeteredFlowController(connection.remote().flowController(), key));
        connection.addListener(
                new Http2ConnectionAdapter() {
                    @Override
                    public void onStreamClosed(Http2Stream stream) {
                        Usage usage = stream.removeProperty(key);
                        if (usage != null) {
                            usage.close();
                        }
                    }
                });
    }

    /** Installs a new instance in front of the connection's frame listener. */
    static void install(
            Http2ConnectionHandler grpc, PortHandlers handlers, ClientAccounts accounts) {
        grpc.decoder().frameListener(new StreamLimiter(grpc, handlers, accounts));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endStream)
            throws Http2Exception {
        context = ctx;
        Http2Stream stream = connection.stream(streamId);
        if (stream != null && stream.getProperty(key) == null) {
            Usage usage = new Usage(stream, headers);
            if (!usage.call.resize(usage.callBytes)) {
                refuse(stream);
                return;
            }
            stream.setProperty(key, usage);
        }
        super.onHeadersRead(
                ctx, streamId, headers, streamDependency, weight, exclusive, padding, endStream);
    }

    private void refuse(Http2Stream stream) {
        Status refusal = ClientMemory.CALLS.refusal();
        Http2Headers trailers =
                new DefaultHttp2Headers()
                        .status("200")
                        .set("content-type", "application/grpc")
                        .setInt("grpc-status", refusal.getCode().value())
                        .set("grpc-message", refusal.getDescription());
        grpc.encoder().writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise());
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        Usage usage = stream == null ? null : stream.getProperty(key);
        if (usage == null) {
            return data.readableBytes() + padding;
        }
        usage.chargeMessage(data, endOfStream);
        int consumed = super.onDataRead(ctx, streamId, data, padding, endOfStream);
        if (!usage.chargeUnread(consumed)) {
            throw usage.exhausted(ClientMemory.BUFFERS);
        }
        return consumed;
    }

    private void scheduleCheck() {
        if (!checkScheduled && !buffering.isEmpty()) {
            checkScheduled = true;
            context.executor().schedule(this::check, 1, TimeUnit.SECONDS);
        }
    }

    /** Releases the requests that services have read since, and resets stalled streams. */
    private void check() {
        checkScheduled = false;
        for (Usage usage : List.copyOf(buffering)) {
            usage.chargeUnread(0);
            if (usage.unsent == 0 && usage.unread == 0) {
                buffering.remove(usage);
            } else if (usage.unsent > 0
                    && ++usage.stalledSeconds >= STALLED_SECONDS_MAX
                    && ClientMemory.BUFFERS.usedBytes() > ClientMemory.BUFFERS.limitBytes() / 2) {
                accounts.buffers().recordRefusal();
                grpc.onError(context, true, usage.exhausted(ClientMemory.BUFFERS));
            }
        }
        scheduleCheck();
    }

    /** The memory of one stream. */
    final class Usage {
        private final Http2Stream stream;
        private final long callBytes;
        private final ClientMemory.Reservation call = accounts.calls().reservation();
        private final ClientMemory.Reservation buffers = accounts.buffers().reservation();
        private final RequestBudget.Buffer arriving = RequestBudget.PROCESS.buffer();
        private final MessageBoundaries boundaries = new MessageBoundaries();
        private final CharSequence path;
        private long received;

        /** Whether the method takes one request; null until the stream has received much. */
        private Boolean singleRequest;

        private long messageBytes;
        private long unread;
        private long unsent;
        private int stalledSeconds;

        private Usage(Http2Stream stream, Http2Headers headers) {
            this.stream = stream;
            this.path = headers.path();
            long bytes = CALL_BYTES;
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                bytes +=
                        HEADER_BYTES + 2L * (header.getKey().length() + header.getValue().length());
            }
            callBytes = bytes;
        }

        /** Charges the latest message. {@link RequestBudget} covers the rest of a large one. */
        private void chargeMessage(ByteBuf data, boolean last) throws Http2Exception {
            boundaries.advance(data);
            received += data.readableBytes();
            if (!arriving.resize(
                    !last && isHeldUntilHalfClose() ? received : boundaries.incompleteBytes())) {
                throw Http2Exception.streamError(
                        stream.id(),
                        Http2Error.ENHANCE_YOUR_CALM,
                        "too many large requests in progress: no buffer memory is left for"
                                + " this message");
            }
            long bytes =
                    Math.max(
                            0,
                            Math.min(boundaries.latestBytes(), RequestBudget.SMALL_BYTES)
                                    - INCLUDED_BYTES);
            if (bytes != messageBytes && !call.resize(callBytes + bytes)) {
                throw exhausted(ClientMemory.CALLS);
            }
            messageBytes = bytes;
        }

        /** gRPC keeps a method's only request unparsed until the client closes its side. */
        private boolean isHeldUntilHalfClose() {
            if (singleRequest == null && received > RequestBudget.SMALL_BYTES) {
                singleRequest = handlers.takesOneRequest(String.valueOf(path));
            }
            return Boolean.TRUE.equals(singleRequest);
        }

        private boolean chargeUnread(int consumed) {
            long bytes =
                    Math.max(
                            0,
                            connection.local().flowController().unconsumedBytes(stream) - consumed);
            if (bytes != unread && !chargeBuffers(bytes - unread)) {
                return false;
            }
            unread = bytes;
            return true;
        }

        /** Charges a response that is about to be queued. Returns false if there is no room. */
        boolean chargeUnsent(long bytes) {
            boolean fits = chargeBuffers(bytes);
            unsent += fits ? bytes : 0;
            return fits;
        }

        void onSent(long bytes) {
            if (bytes > 0) {
                stalledSeconds = 0;
                unsent -= bytes;
                buffers.add(-bytes);
            }
        }

        private boolean chargeBuffers(long bytes) {
            if (stream.state() != Http2Stream.State.CLOSED && buffering.add(this)) {
                scheduleCheck();
            }
            return buffers.add(bytes);
        }

        /** Returns the stream error that gRPC clients report as RESOURCE_EXHAUSTED. */
        Http2Exception exhausted(ClientMemory memory) {
            return Http2Exception.streamError(
                    stream.id(),
                    Http2Error.ENHANCE_YOUR_CALM,
                    "%s",
                    memory.refusal().getDescription());
        }

        private void close() {
            buffering.remove(this);
            call.close();
            buffers.close();
            arriving.release();
        }
    }
}
