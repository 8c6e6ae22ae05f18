package org.pdtoolkit.net.port;

import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The settings and state shared by all connections of a port.
 *
 * @param open the currently open connections
 * @param gate completes when the port may start reading requests; until then connections are only
 *     accepted
 * @param bytes counts messages that bypass gRPC
 * @param direct the unary methods that bypass gRPC
 */
record ConnectionSetup(
        Optional<SslContext> tls,
        HandshakeLog handshakes,
        PortLimits limits,
        HttpHandler http,
        ServedProtocols traffic,
        ChannelGroup open,
        CompletableFuture<?> gate,
        ByteCount bytes,
        DirectMethods direct) {}
