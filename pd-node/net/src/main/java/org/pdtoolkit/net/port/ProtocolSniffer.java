package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The first handler of each connection. Detects HTTP/2 or HTTP/1.1 from the first bytes, installs
 * the matching handlers and removes itself.
 *
 * <p>HTTP/2 with prior knowledge starts with a fixed preface that is not a valid HTTP/1.1 request.
 * gRPC takes over only after the preface and the header of the first SETTINGS frame have arrived,
 * so one timeout covers clients that send nothing, garbage or a partial preface. All other
 * connections get the HTTP/1.1 pipeline, which responds to garbage with 400.
 *
 * <p>Detection works the same way over TLS, where ALPN has already told the client which protocol
 * to use.
 *
 * <p>Runs on the connection's event loop.
 */
final class ProtocolSniffer extends ByteToMessageDecoder {
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int SETTING_BYTES = 6;

    /**
     * The first HTTP/2 setting of {@code pdctl snapshot save}, which other servers ignore. It says
     * that the client makes one call, and so need not be made to leave.
     */
    private static final int SETTINGS_ONE_CALL = 0xf0d1;

    /** Marks a gRPC connection without that setting. */
    static final AttributeKey<Boolean> EVICTABLE = AttributeKey.valueOf("evictable");

    private static final ByteBuf PLAIN_ON_TLS =
            Unpooled.unreleasableBuffer(
                    Unpooled.copiedBuffer(
                            "HTTP/1.0 400 Bad Request\r\n\r\n"
                                    + "Client sent an HTTP request to an HTTPS server.\n",
                            StandardCharsets.US_ASCII));

    private static final ByteBuf REMOTE_PLAINTEXT =
            Unpooled.unreleasableBuffer(
                    Unpooled.copiedBuffer(
                            "HTTP/1.0 403 Forbidden\r\n\r\n" + HandshakeLog.REMOTE_PLAINTEXT + "\n",
                            StandardCharsets.US_ASCII));
    private static final ByteBuf HTTP_ON_GRPC =
            Unpooled.unreleasableBuffer(
                    Unpooled.copiedBuffer(
                            "HTTP/1.0 400 Bad Request\r\n\r\nThis address serves only"
                                    + " gRPC. Send HTTP requests to this member's"
                                    + " listen-client-http-urls.\n",
                            StandardCharsets.US_ASCII));

    private static final ByteBuf TLS_ON_PLAIN =
            Unpooled.unreleasableBuffer(
                    Unpooled.copiedBuffer(
                            "HTTP/1.0 400 Bad Request\r\n\r\nThis address does not use TLS.\n",
                            StandardCharsets.US_ASCII));

    /** The first byte of a TLS handshake record. */
    private static final byte TLS_HANDSHAKE = 0x16;

    private final ConnectionSetup setup;
    private final Consumer<ChannelHandlerContext> startGrpc;
    private Future<?> deadline;

    /** Read at the start, because a closed channel no longer knows it. */
    private SocketAddress remote;

    ProtocolSniffer(ConnectionSetup setup, Consumer<ChannelHandlerContext> startGrpc) {
        this.setup = setup;
        this.startGrpc = startGrpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        remote = ctx.channel().remoteAddress();
        setup.open().add(ctx.channel());
        if (setup.open().size() > setup.limits().connectionsMax()) {
            ctx.close();
            return;
        }
        if (setup.gate().isDone()) {
            begin(ctx);
        } else {
            ctx.channel().config().setAutoRead(false);
            setup.gate().whenComplete((done, failure) -> ctx.executor().execute(() -> begin(ctx)));
        }
    }

    /** Starts the handshake timeout and begins reading. */
    private void begin(ChannelHandlerContext ctx) {
        deadline =
                ctx.executor()
                        .schedule(
                                () -> ctx.close(),
                                setup.limits().handshake().toMillis(),
                                TimeUnit.MILLISECONDS);
        setup.tls().ifPresent(tls -> ctx.pipeline().addFirst(new TlsGate(tls, setup)));
        ctx.channel().config().setAutoRead(true);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (setup.tls().isEmpty() && in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
            setup.handshakes().onWrongScheme(ctx.channel().remoteAddress());
            ctx.writeAndFlush(TLS_ON_PLAIN.duplicate()).addListener(ChannelFutureListener.CLOSE);
            in.skipBytes(in.readableBytes());
            return;
        }
        if (setup.traffic() == ServedProtocols.HTTP) {
            startHttp(ctx);
            return;
        }
        int compared = Math.min(in.readableBytes(), PREFACE.length);
        for (int i = 0; i < compared; i++) {
            if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
                if (setup.traffic() == ServedProtocols.GRPC) {
                    ctx.writeAndFlush(HTTP_ON_GRPC.duplicate())
                            .addListener(ChannelFutureListener.CLOSE);
                    in.skipBytes(in.readableBytes());
                } else {
                    startHttp(ctx);
                }
                return;
            }
        }
        int payload = in.readerIndex() + PREFACE.length + FRAME_HEADER_BYTES;
        if (in.writerIndex() < payload) {
            return;
        }
        boolean hasSetting = in.getUnsignedMedium(payload - FRAME_HEADER_BYTES) >= SETTING_BYTES;
        if (hasSetting && in.writerIndex() < payload + SETTING_BYTES) {
            return;
        }
        if (!hasSetting || in.getUnsignedShort(payload) != SETTINGS_ONE_CALL) {
            ctx.channel().attr(EVICTABLE).set(true);
            if (setup.refusesGrpc().get()) {
                in.skipBytes(in.readableBytes());
                ctx.close();
                return;
            }
        }
        startGrpc.accept(ctx);
        // Removing this decoder passes its buffered bytes to the next handler.
        ctx.pipeline().remove(this);
    }

    private void startHttp(ChannelHandlerContext ctx) {
        ChannelPipeline pipeline = ctx.pipeline();
        // Remove gRPC's buffering handler, which would hold back all writes to the channel.
        while (pipeline.last() != this) {
            pipeline.removeLast();
        }
        HttpConnection.install(pipeline, setup);
        pipeline.remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            if (!handshake.isSuccess()) {
                setup.handshakes().onFailure(remote, handshake.cause());
            } else if (tls != null) {
                setup.handshakes().onSuccess(ctx.channel(), tls.engine().getSession());
            }
        }
        super.userEventTriggered(ctx, event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        setup.handshakes().onFailure(remote, cause);
        // After a failed handshake or a connection reset, no error can be sent to the client.
        ctx.close();
    }

    /** Starts TLS, or sends an error to a client that may not use plaintext. */
    private static final class TlsGate extends OptionalSslHandler {
        private final ConnectionSetup setup;

        TlsGate(SslContext tls, ConnectionSetup setup) {
            super(tls);
            this.setup = setup;
        }

        @Override
        protected SslHandler newSslHandler(ChannelHandlerContext ctx, SslContext tls) {
            return tls.newHandler(ctx.alloc(), HandshakeThreads.SHARED.forConnection());
        }

        @Override
        protected ChannelHandler newNonSslHandler(ChannelHandlerContext ctx) {
            SocketAddress client = ctx.channel().remoteAddress();
            if (setup.plaintext().allows(client)) {
                return null;
            }
            if (setup.plaintext() == Plaintext.LOOPBACK) {
                setup.handshakes().onRemotePlaintext(client);
                return new PlainClientRefusal(REMOTE_PLAINTEXT);
            }
            setup.handshakes().onWrongScheme(client);
            return new PlainClientRefusal(PLAIN_ON_TLS);
        }
    }

    /** Sends a plaintext error response and closes the connection. */
    private static final class PlainClientRefusal extends ChannelInboundHandlerAdapter {
        private final ByteBuf response;

        PlainClientRefusal(ByteBuf response) {
            this.response = response;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
            ctx.writeAndFlush(response.duplicate()).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
