package org.pdtoolkit.net.port;

import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What every connection of a port shares.
 *
 * @param open connections that are open now
 * @param gate until it completes, connections are accepted but not read
 * @param bytes counts messages that gRPC does not see
 */
record ConnectionSetup(
        Optional<SslContext> tls,
        PortLimits limits,
        HttpHandler http,
        Traffic traffic,
        ChannelGroup open,
        CompletableFuture<?> gate,
        ByteCount bytes) {}
