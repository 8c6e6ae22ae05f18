package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * An HTTP/1.1 connection. Passes complete requests to the {@link HttpHandler} one at a time and
 * writes the responses in order.
 *
 * <p>The next request is read only after the previous response is written, so a pipelining client
 * cannot queue unbounded work. One read stays pending during a request to detect a disconnect. A
 * client that half-closes the connection still gets its response. A server-side close waits for the
 * response in progress.
 *
 * <p>Runs on the connection's event loop.
 */
final class HttpConnection extends ChannelDuplexHandler {
    private static final Logger LOG = LogManager.getLogger(HttpConnection.class);
    private static final String TEXT = "text/plain; charset=utf-8";

    /**
     * The nonstandard HTTP status that proxies log when the client closed the connection before the
     * response.
     */
    private static final int CLIENT_GONE = 499;

    private final HttpHandler handler;
    private final PortLimits limits;
    private final HttpDeadlines deadlines;
    private final HttpLimiter memory;

    /**
     * Pipelined requests that arrived together with the request in progress. Reading from the
     * socket pauses until they are handled.
     */
    private final Queue<Request> pipelined = new ArrayDeque<>();

    /**
     * Common name of the client certificate. Saved when a request arrives, because a closed channel
     * has no SSL handler.
     */
    private volatile String certificateName = "";

    private boolean requestInProgress;
    private boolean inputEnded;
    private CompletableFuture<Void> gone;
    private StreamedBody streaming;
    private boolean streamIsFinite;

    /** The request line and headers of the request in progress. */
    private HttpRequest head;

    private ChannelPromise closeAfterResponse;

    /** A complete request, and the {@link RequestBudget} memory reserved for its buffered body. */
    private record Request(FullHttpRequest message, RequestBudget.Buffer buffer) {
        void release() {
            buffer.release();
            message.release();
        }
    }

    private HttpConnection(ConnectionSetup setup, HttpDeadlines deadlines, HttpLimiter memory) {
        this.memory = memory;
        this.handler = setup.http();
        this.limits = setup.limits();
        this.deadlines = deadlines;
    }

    static void install(ChannelPipeline pipeline, ConnectionSetup setup) {
        PortLimits limits = setup.limits();
        HttpDeadlines deadlines = new HttpDeadlines(limits.httpRequest(), limits.httpIdle());
        HttpDecoderConfig decoder =
                new HttpDecoderConfig()
                        // As in Go, a header line may end in LF alone. Chunk sizes still need CRLF.
                        .setStrictLineParsing(false)
                        .setMaxInitialLineLength(limits.headerBytesMax())
                        .setMaxHeaderSize(limits.headerBytesMax());
        pipeline.channel().config().setAutoRead(false);
        pipeline.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        HttpLimiter memory =
                new HttpLimiter(ClientAccounts.open(pipeline.channel().remoteAddress()));
        pipeline.addLast(
                memory,
                deadlines,
                new HttpServerCodec(decoder),
                new HttpServerKeepAliveHandler(),
                new BodyLimiter(limits.httpBodyBytesMax(), RequestBudget.PROCESS, memory),
                new HttpObjectAggregator(limits.httpBodyBytesMax(), true),
                new HttpConnection(setup, deadlines, memory));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.read();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Request request = new Request((FullHttpRequest) message, RequestBudget.PROCESS.buffer());
        if (!request.buffer().resize(request.message().content().readableBytes())) {
            request.message()
                    .setDecoderResult(DecoderResult.failure(RequestRefusedException.busy()));
        }
        if (requestInProgress) {
            pipelined.add(request);
        } else {
            onRequest(ctx, request);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        pipelined.forEach(Request::release);
        pipelined.clear();
        clientLeft(ctx);
        ctx.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            if (requestInProgress) {
                clientLeft(ctx);
            } else {
                ctx.close();
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (streaming != null && ctx.channel().isWritable()) {
            streaming.requestNextChunk();
        }
        ctx.fireChannelWritabilityChanged();
    }

    /** Signals the disconnect and cancels a streamed body, which might otherwise never end. */
    private void clientLeft(ChannelHandlerContext ctx) {
        if (gone != null) {
            gone.complete(null);
        }
        if (streaming != null && !(streamIsFinite && ctx.channel().isActive())) {
            streaming.cancel();
        }
    }

    private void onRequest(ChannelHandlerContext ctx, Request request) {
        requestInProgress = true;
        deadlines.requestArrived();
        FullHttpRequest message = request.message();
        DecoderResult decoded = message.decoderResult();
        // The decoder reports a malformed request as HTTP/1.0.
        head =
                new DefaultHttpRequest(
                        decoded.isSuccess() ? message.protocolVersion() : HttpVersion.HTTP_1_1,
                        message.method(),
                        message.uri(),
                        message.headers());
        if (decoded.isFailure()) {
            request.release();
            write(ctx, refusal(decoded.cause()), true);
            return;
        }
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        certificateName = tls == null ? "" : CommonName.ofPeer(tls.engine().getSession());
        gone = new CompletableFuture<>();
        CompletionStage<HttpReply> answer;
        try {
            answer = handle(ctx, request, gone);
        } catch (RuntimeException failure) {
            respond(ctx, null, failure);
            return;
        }
        answer.whenComplete((reply, failure) -> {
            if (ctx.executor().inEventLoop()) {
                respond(ctx, reply, failure);
            } else {
                ctx.executor().execute(() -> respond(ctx, reply, failure));
            }
        });
        if (requestInProgress && !inputEnded && pipelined.isEmpty()) {
            ctx.read();
        }
    }

    /**
     * Passes a small request to the handler immediately, and a large one once the {@link
     * RequestBudget} has memory for it.
     */
    private CompletionStage<HttpReply> handle(
            ChannelHandlerContext ctx, Request request, CompletionStage<Void> clientGone) {
        ByteBuf body = request.message().content();
        int size = body.readableBytes();
        LongSupplier values = () -> ValueCounter.json(new ByteBufInputStream(body.duplicate()));
        if (RequestBudget.isSmall(size, values)) {
            return handler.handle(take(ctx, request, clientGone));
        }
        return RequestBudget.PROCESS
                .admit(size, values)
                .handle((permit, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(request)
                                .thenCompose(
                                        admitted -> handler.handle(take(ctx, admitted, clientGone)))
                                .whenComplete((reply, failed) -> permit.release());
                    }
                    request.release();
                    return failure.getCause() instanceof RequestRefusedException refused
                            ? CompletableFuture.completedFuture(refusal(refused))
                            : CompletableFuture.<HttpReply>failedFuture(failure);
                })
                .thenCompose(reply -> reply);
    }

    /** Copies a request to the heap and releases its buffers. */
    private HttpCall take(ChannelHandlerContext ctx, Request request, CompletionStage<Void> gone) {
        try {
            return call(ctx, request.message(), gone);
        } finally {
            request.release();
        }
    }

    private HttpCall call(
            ChannelHandlerContext ctx, FullHttpRequest request, CompletionStage<Void> gone) {
        List<HttpField> fields = new ArrayList<>(request.headers().size());
        for (Map.Entry<String, String> field : request.headers()) {
            fields.add(new HttpField(field.getKey(), field.getValue()));
        }
        return new HttpCall(
                request.method().name(),
                originForm(request.uri()),
                fields,
                ByteBufUtil.getBytes(request.content()),
                (InetSocketAddress) ctx.channel().remoteAddress(),
                certificateName,
                gone);
    }

    /** Strips the scheme and host from a target such as {@code http://pd:2379/health}. */
    private static String originForm(String target) {
        return target.startsWith("/") ? target : target.replaceFirst("(?i)^https?://[^/?]*/?", "/");
    }

    private static HttpReply refusal(Throwable cause) {
        if (cause instanceof RequestRefusedException refused) {
            HttpReply reply = HttpReply.of(refused.httpStatus(), TEXT, refused.getMessage() + "\n");
            return refused.httpStatus() == ErrorCatalogue.BODY_TOO_LARGE.httpStatus()
                    ? reply.withError(ErrorCatalogue.BODY_TOO_LARGE)
                    : reply;
        }
        HttpResponseStatus status = HttpResponseStatus.BAD_REQUEST;
        if (cause instanceof TooLongHttpLineException) {
            status = HttpResponseStatus.REQUEST_URI_TOO_LONG;
        } else if (cause instanceof TooLongHttpHeaderException) {
            status = HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
        }
        return HttpReply.of(status.code(), TEXT, status.toString());
    }

    private void respond(ChannelHandlerContext ctx, HttpReply reply, Throwable failure) {
        if (failure != null && gone != null && gone.isDone()) {
            LOG.debug("request abandoned: the client disconnected", failure);
            write(ctx, HttpReply.of(CLIENT_GONE, TEXT, "context canceled\n"), true);
        } else if (failure != null) {
            FailureLog.record("http", failure);
            write(ctx, HttpReply.of(500, TEXT, "internal error\n"), false);
        } else {
            write(ctx, reply, false);
        }
    }

    private void write(ChannelHandlerContext ctx, HttpReply reply, boolean close) {
        if (reply.stream().orElse(null) instanceof WebSocketSession session) {
            upgrade(ctx, reply, session);
            return;
        }
        if (reply.stream().isPresent()) {
            stream(ctx, reply, close);
            return;
        }
        // The handler's callbacks would keep the body in the heap until a slow client has read it.
        gone = null;
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        version(), status(reply), Unpooled.wrappedBuffer(reply.body()));
        setFields(response, reply, close);
        HttpUtil.setContentLength(response, reply.body().length);
        deadlines.writeStarted();
        ctx.writeAndFlush(response).addListener(written -> onWritten(ctx));
    }

    private void stream(ChannelHandlerContext ctx, HttpReply reply, boolean close) {
        HttpResponse response = new DefaultHttpResponse(version(), status(reply));
        // HTTP/1.0 has no chunks, so the end of the connection ends the body.
        boolean chunked = version().equals(HttpVersion.HTTP_1_1);
        setFields(response, reply, close || !chunked);
        HttpUtil.setTransferEncodingChunked(response, chunked);
        ctx.writeAndFlush(response);
        StreamedBody body =
                new StreamedBody(
                        ctx,
                        deadlines,
                        DefaultHttpContent::new,
                        () -> LastHttpContent.EMPTY_LAST_CONTENT,
                        () -> onWritten(ctx));
        Flow.Publisher<List<ByteBuffer>> source = reply.stream().orElseThrow();
        streaming = body;
        streamIsFinite = source instanceof FiniteBody;
        deadlines.awaitingChunk();
        source.subscribe(body);
        // This has no effect if the body is already complete.
        if (inputEnded || !ctx.channel().isActive()) {
            clientLeft(ctx);
        }
    }

    private void upgrade(ChannelHandlerContext ctx, HttpReply reply, WebSocketSession session) {
        if (inputEnded
                || closeAfterResponse != null
                || !pipelined.isEmpty()
                || !ctx.channel().isActive()) {
            write(ctx, HttpReply.of(400, TEXT, "the WebSocket upgrade was abandoned\n"), true);
            return;
        }
        memory.inBody(true);
        new WebSocketConnection(session, deadlines, limits).takeOver(ctx, head, reply);
    }

    /** Returns the version of the response, which is that of the request. */
    private HttpVersion version() {
        return head.protocolVersion().equals(HttpVersion.HTTP_1_0)
                ? HttpVersion.HTTP_1_0
                : HttpVersion.HTTP_1_1;
    }

    private static HttpResponseStatus status(HttpReply reply) {
        return HttpResponseStatus.valueOf(reply.status());
    }

    private void setFields(HttpResponse response, HttpReply reply, boolean close) {
        for (HttpField field : reply.fields()) {
            response.headers().add(field.name(), field.value());
        }
        response.headers().set(HttpHeaderNames.DATE, HttpDate.of(Instant.now()));
        HttpUtil.setKeepAlive(
                response,
                !close && !inputEnded && closeAfterResponse == null && HttpUtil.isKeepAlive(head));
    }

    private void onWritten(ChannelHandlerContext ctx) {
        streaming = null;
        gone = null;
        if (closeAfterResponse != null) {
            ctx.close(closeAfterResponse);
        } else if (!ctx.channel().isActive()) {
            requestInProgress = false;
        } else if (pipelined.isEmpty() && inputEnded) {
            ctx.close();
        } else if (pipelined.isEmpty()) {
            requestInProgress = false;
            deadlines.idle();
            memory.idle();
            ctx.read();
        } else {
            // Handle the next pipelined request in a new task, because handlers that respond
            // immediately would otherwise cause recursion.
            ctx.executor().execute(() -> nextPipelined(ctx));
        }
    }

    private void nextPipelined(ChannelHandlerContext ctx) {
        Request next = pipelined.poll();
        if (next != null) {
            onRequest(ctx, next);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpObject) {
            ctx.write(message, promise);
            return;
        }
        // A message that is not HTTP can only be the gRPC server's command to force the connection
        // closed. Discard the message and close the connection.
        ReferenceCountUtil.release(message);
        ctx.close(promise);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (streaming != null) {
            // Close now instead of waiting for the response, because a streamed body may never end.
            // The client sees a truncated body.
            ctx.close(promise);
        } else if (requestInProgress && ctx.channel().isActive() && closeAfterResponse == null) {
            closeAfterResponse = promise;
        } else {
            ctx.close(promise);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug(
                "closing the HTTP connection from {} after an error",
                ctx.channel().remoteAddress(),
                cause);
        ctx.close().addListener(ChannelFutureListener.CLOSE);
    }
}
