package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Installs a {@link ProtocolSniffer} on each connection. This is the only class that uses
 * grpc-netty's internal interfaces.
 *
 * <p>grpc-netty passes each accepted connection to a protocol negotiator, which decides when the
 * HTTP/2 handler takes over and with which attributes. This negotiator starts gRPC only after the
 * client has sent the HTTP/2 preface. If a later grpc version removes the hook, this class and the
 * sniffer must be replaced.
 */
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    // The gRPC loggers whose levels this class changes are kept in static fields, because
    // java.util.logging forgets the level of a logger that is garbage collected.
    private static final Logger CONNECTION_LOG =
            Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    private static final Logger STREAM_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private static final Logger MESSAGE_LOG = Logger.getLogger("io.grpc.netty.NettyServerStream");

    static {
        // Raise the log level, or gRPC would log a stack trace for every malformed HTTP/2 frame,
        // early client disconnect and oversized message.
        CONNECTION_LOG.setLevel(Level.WARNING);
        STREAM_LOG.setLevel(Level.SEVERE);
        MESSAGE_LOG.setLevel(Level.SEVERE);
    }

    private final ConnectionSetup setup;

    private PortNegotiator(ConnectionSetup setup) {
        this.setup = setup;
    }

    static ServerCredentials credentials(ConnectionSetup setup) {
        return InternalNettyServerCredentials.create(new PortNegotiator(setup));
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of(setup.tls().isPresent() ? "https" : "http");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ProtocolSniffer(setup, sniffed -> startGrpc(sniffed, grpc, setup));
    }

    @Override
    public void close() {
        // No per-server resources to release.
    }

    /**
     * Adds the gRPC handler after the sniffer and passes it the connection's attributes.
     *
     * <p>Go clients send a ping with nearly every request, and gRPC would acknowledge it in a
     * separate packet just before the response. Flushes are therefore coalesced until the end of
     * each event loop iteration.
     */
    private static void startGrpc(
            ChannelHandlerContext sniffer, GrpcHttp2ConnectionHandler grpc, ConnectionSetup setup) {
        FrameBatch frames = new FrameBatch(grpc);
        WireStreams streams =
                WireStreams.install(grpc, frames, setup.bytes(), setup.limits().messageBytesMax());
        ClientAccounts accounts = ClientAccounts.open(sniffer.channel().remoteAddress());
        Attributes.Builder attributes =
                Attributes.newBuilder()
                        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, sniffer.channel().remoteAddress())
                        .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, sniffer.channel().localAddress())
                        .set(ClientAccounts.KEY, accounts)
                        .set(WireStream.CONNECTION, streams);
        SslHandler tls = sniffer.pipeline().get(SslHandler.class);
        if (tls != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        DirectCalls.install(grpc, setup, frames, attributes.build());
        StreamLimiter.install(grpc, setup.handlers(), accounts);
        grpc.connection().addListener(new ResetAfterTrailers(grpc));
        sniffer.pipeline()
                .addAfter(
                        sniffer.name(),
                        null,
                        InternalProtocolNegotiators.grpcNegotiationHandler(grpc))
                .addAfter(sniffer.name(), null, new DeferredFlush())
                .addAfter(sniffer.name(), null, frames);
        sniffer.fireUserEventTriggered(
                InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes.build()));
        CloseOnReset.install(grpc);
    }
}
