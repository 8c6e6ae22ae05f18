package org.pdtoolkit.net.port;

import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The settings and state shared by all connections of a port.
 *
 * @param open the currently open connections
 * @param refusesGrpc whether new gRPC connections are closed at once
 * @param gate completes when the port may start reading requests; until then connections are only
 *     accepted
 */
record ConnectionSetup(
        Optional<SslContext> tls,
        Plaintext plaintext,
        HandshakeLog handshakes,
        PortLimits limits,
        ServedProtocols traffic,
        ChannelGroup open,
        AtomicBoolean refusesGrpc,
        CompletableFuture<PortHandlers> gate) {
    /** Returns the handlers. A connection reads nothing before the gate has completed. */
    PortHandlers handlers() {
        return gate.getNow(null);
    }

    HttpHandler http() {
        return handlers().content().http();
    }

    /** Returns the counter of messages that bypass gRPC. */
    ByteCount bytes() {
        return handlers().content().bytes();
    }

    /** Returns the unary methods that bypass gRPC. */
    DirectMethods direct() {
        return handlers().direct();
    }
}
