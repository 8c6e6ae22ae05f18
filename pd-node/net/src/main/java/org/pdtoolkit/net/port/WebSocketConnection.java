package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * A connection that was upgraded to a WebSocket. Passes complete messages to a {@link
 * WebSocketSession} one at a time.
 *
 * <p>A message has the limits of an HTTP body: its size, the time in which it must arrive, and the
 * {@link RequestBudget}. Reading pauses while messages wait, and while the client does not read.
 *
 * <p>Runs on the connection's event loop.
 */
final class WebSocketConnection extends ChannelDuplexHandler {
    private static final Logger LOG = LogManager.getLogger(WebSocketConnection.class);

    private final WebSocketSession session;
    private final HttpDeadlines deadlines;
    private final PortLimits limits;
    private final Queue<Message> waiting = new ArrayDeque<>();

    /** The reservation for {@link #fragments} and {@link #undecoded}. */
    private final RequestBudget.Buffer arriving = RequestBudget.PROCESS.buffer();

    private ChannelHandlerContext ctx;
    private StreamedBody responses;

    /** The frames of an incomplete message, or {@code null}. */
    private ByteBuf fragments;

    /** The bytes that were read since the last complete frame. */
    private long undecoded;

    private Future<?> arrivalTimeout;
    private boolean busy;
    private boolean closing;

    private record Message(ByteBuf bytes, RequestBudget.Buffer buffer) {
        void release() {
            buffer.release();
            bytes.release();
        }
    }

    WebSocketConnection(WebSocketSession session, HttpDeadlines deadlines, PortLimits limits) {
        this.session = session;
        this.deadlines = deadlines;
        this.limits = limits;
    }

    /**
     * Sends the handshake's response, and replaces the HTTP handlers. The request must be valid.
     */
    void takeOver(ChannelHandlerContext http, HttpRequest request, HttpReply reply) {
        ChannelPipeline pipeline = http.pipeline();
        pipeline.remove(HttpServerKeepAliveHandler.class);
        pipeline.remove(BodyLimiter.class);
        pipeline.replace(http.handler(), null, this);
        pipeline.addAfter(pipeline.context(deadlines).name(), null, new Meter());
        HttpHeaders headers = new DefaultHttpHeaders();
        reply.fields().forEach(field -> headers.add(field.name(), field.value()));
        String protocol = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        headers.remove(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        responses =
                new StreamedBody(
                        ctx,
                        deadlines,
                        TextWebSocketFrame::new,
                        () -> new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE),
                        ctx::close);
        new WebSocketServerHandshaker13(request.uri(), protocol, false, limits.httpBodyBytesMax())
                .handshake(
                        ctx.channel(),
                        new DefaultFullHttpRequest(
                                request.protocolVersion(),
                                request.method(),
                                request.uri(),
                                Unpooled.EMPTY_BUFFER,
                                request.headers(),
                                EmptyHttpHeaders.INSTANCE),
                        headers,
                        ctx.newPromise())
                .addListener(written -> {
                    if (written.isSuccess()) {
                        pipeline.get(WebSocket13FrameDecoder.class)
                                .setCumulator(WebSocketConnection::append);
                        session.subscribe(responses);
                        readIfReady();
                    } else {
                        ctx.close();
                    }
                });
    }

    /** Grows a large frame's buffer by a quarter. Netty's steps of 4 MiB take quadratic time. */
    private static ByteBuf append(ByteBufAllocator allocator, ByteBuf frame, ByteBuf more) {
        if (frame.refCnt() == 1
                && frame.readableBytes() > RequestBudget.SMALL_BYTES
                && frame.writableBytes() < more.readableBytes()) {
            frame.ensureWritable(frame.readableBytes() / 4, false);
        }
        return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, frame, more);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        ctx = added;
    }

    /** Accounts for the bytes that Netty's decoder buffers until a frame is complete. */
    private final class Meter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            undecoded += ((ByteBuf) message).readableBytes();
            context.fireChannelRead(message);
            long bytes = undecoded + (fragments == null ? 0 : fragments.readableBytes());
            if (closing) {
                return;
            }
            if (!arriving.resize(bytes)) {
                close(WebSocketCloseStatus.TRY_AGAIN_LATER);
            } else if (bytes > 0 && arrivalTimeout == null) {
                arrivalTimeout =
                        ctx.executor()
                                .schedule(
                                        () -> close(WebSocketCloseStatus.POLICY_VIOLATION),
                                        limits.httpRequest().toMillis(),
                                        TimeUnit.MILLISECONDS);
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        undecoded = 0;
        try {
            if (closing || !(message instanceof WebSocketFrame frame)) {
                return;
            }
            if (frame instanceof CloseWebSocketFrame) {
                close(WebSocketCloseStatus.NORMAL_CLOSURE);
            } else if (frame instanceof PingWebSocketFrame) {
                ctx.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
            } else if (!(frame instanceof PongWebSocketFrame)) {
                onData(frame);
            }
            if (fragments == null) {
                cancelArrivalTimeout();
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onData(WebSocketFrame frame) {
        fragments =
                fragments == null ? ctx.alloc().buffer(frame.content().readableBytes()) : fragments;
        if (frame.content().readableBytes()
                > limits.httpBodyBytesMax() - fragments.readableBytes()) {
            close(WebSocketCloseStatus.MESSAGE_TOO_BIG);
            return;
        }
        fragments.writeBytes(frame.content());
        if (!frame.isFinalFragment()) {
            return;
        }
        Message message = new Message(fragments, RequestBudget.PROCESS.buffer());
        fragments = null;
        arriving.release();
        waiting.add(message);
        if (message.buffer().resize(message.bytes().readableBytes())) {
            deliverNext();
        } else {
            close(WebSocketCloseStatus.TRY_AGAIN_LATER);
        }
    }

    private void deliverNext() {
        if (busy || closing || waiting.isEmpty()) {
            return;
        }
        busy = true;
        deliver(waiting.remove())
                .whenCompleteAsync((done, failure) -> onDelivered(failure), ctx.executor());
    }

    private CompletionStage<?> deliver(Message message) {
        ByteBuf bytes = message.bytes();
        LongSupplier values = () -> ValueCounter.json(new ByteBufInputStream(bytes.duplicate()));
        if (RequestBudget.isSmall(bytes.readableBytes(), values)) {
            return session.receive(take(message));
        }
        return RequestBudget.PROCESS
                .admit(bytes.readableBytes(), values)
                .whenComplete((permit, failure) -> {
                    if (failure != null) {
                        message.release();
                    }
                })
                .thenCompose(permit ->
                        session.receive(take(message))
                                .whenComplete((done, failure) -> permit.release()));
    }

    private static byte[] take(Message message) {
        try {
            return ByteBufUtil.getBytes(message.bytes());
        } finally {
            message.release();
        }
    }

    private void onDelivered(Throwable failure) {
        busy = false;
        if (failure == null) {
            deliverNext();
            readIfReady();
        } else if (failure.getCause() instanceof RequestRefusedException refused) {
            close(
                    refused.httpStatus() == ErrorCatalogue.BODY_TOO_LARGE.httpStatus()
                            ? WebSocketCloseStatus.MESSAGE_TOO_BIG
                            : WebSocketCloseStatus.TRY_AGAIN_LATER);
        } else if (!closing) {
            FailureLog.record("http", failure);
            close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR);
        }
    }

    private void readIfReady() {
        if (waiting.isEmpty() && ctx.channel().isWritable()) {
            ctx.read();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readIfReady();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        responses.requestNextChunk();
        readIfReady();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            ctx.close();
        }
    }

    private void close(WebSocketCloseStatus status) {
        if (!closing) {
            closing = true;
            ctx.writeAndFlush(new CloseWebSocketFrame(status));
            ctx.close();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse) {
            ctx.write(message, promise);
            return;
        }
        // Any other message is the gRPC server's command to close the connection.
        ReferenceCountUtil.release(message);
        close(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE);
        promise.trySuccess();
    }

    private void cancelArrivalTimeout() {
        if (arrivalTimeout != null) {
            arrivalTimeout.cancel(false);
            arrivalTimeout = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closing = true;
        cancelArrivalTimeout();
        arriving.release();
        ReferenceCountUtil.release(fragments);
        fragments = null;
        waiting.forEach(Message::release);
        waiting.clear();
        responses.cancel();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug(
                "closing the WebSocket from {} after an error",
                ctx.channel().remoteAddress(),
                cause);
        ctx.close();
    }
}
