package org.pdtoolkit.net.port;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFileException;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * The open client port: gRPC and HTTP/1.1 on the same addresses (ADR 0001).
 *
 * <p>gRPC services run on the network loops (direct executor), since a hop to another thread
 * doubles the price of a timestamp. Hence the one rule for every service and {@link HttpHandler}:
 * never block; what may block goes to an executor of its own. Large requests are parsed and handled
 * on the workers of the {@link RequestBudget}.
 *
 * <p>Thread: any; {@link #close} blocks for at most the grace of the limits.
 */
public final class ClientPort implements AutoCloseable {
    private static final int BACKLOG = 4096;

    /**
     * What one connection may be read at a time before the others of its network loop have their
     * turn. A store that reports thousands of regions must not hold up the timestamps behind it.
     */
    private static final int TURN_BYTES = 16_384;

    private static final int FIRST_READ_BYTES = 2_048;
    private static final int SMALLEST_READ_BYTES = 64;

    private static final int RESETS_PER_WINDOW = 10_000;
    private static final int RESET_WINDOW_SECONDS = 10;

    private final Server server;
    private final EventLoops loops;
    private final PortLimits limits;
    private final ChannelGroup open;

    private ClientPort(Server server, EventLoops loops, PortLimits limits, ChannelGroup open) {
        this.server = server;
        this.loops = loops;
        this.limits = limits;
        this.open = open;
    }

    /** {@link #start(List, Optional, List, HttpHandler, PortLimits)} with the default limits. */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http) {
        return start(listen, tls, services, http, PortLimits.defaults());
    }

    /** Listens on every address and serves at once. See the method with a gate. */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http,
            PortLimits limits) {
        return start(listen, tls, services, http, limits, CompletableFuture.completedFuture(null));
    }

    /**
     * Listens on every address.
     *
     * @param listen at least one; port 0 chooses a free one, see {@link #addresses}
     * @param gate until it completes, clients can connect but get no answer
     * @throws PortException an address is in use or cannot be resolved, or a TLS file is unusable;
     *     nothing listens then
     */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http,
            PortLimits limits,
            CompletableFuture<?> gate) {
        return start(listen, tls, PortContent.of(services, http), limits, gate);
    }

    /** {@link #start(List, Optional, List, HttpHandler, PortLimits, CompletableFuture)}. */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            PortContent content,
            PortLimits limits,
            CompletableFuture<?> gate) {
        Optional<SslContext> context = tls.map(files -> context(files, content.traffic()));
        ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        ConnectionSetup setup =
                new ConnectionSetup(
                        context,
                        limits,
                        content.http(),
                        content.traffic(),
                        open,
                        gate,
                        content.bytes());
        EventLoops loops = EventLoops.open(limits.ioThreads());
        Server server = build(listen, content, setup, loops);
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            server.shutdownNow();
            loops.close();
            throw new PortException(explain(listen, e), e);
        }
        return new ClientPort(server, loops, limits, open);
    }

    private static SslContext context(TlsFiles files, Traffic traffic) {
        try {
            return TlsContexts.clientPort(files, traffic.protocols());
        } catch (TlsFileException e) {
            throw new PortException(e.getMessage(), e);
        }
    }

    private static Server build(
            List<InetSocketAddress> listen,
            PortContent content,
            ConnectionSetup setup,
            EventLoops loops) {
        PortLimits limits = setup.limits();
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(listen.get(0), PortNegotiator.credentials(setup))
                        .channelType(loops.channelType())
                        .bossEventLoopGroup(loops.boss())
                        .workerEventLoopGroup(loops.workers())
                        .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                        .withChildOption(ChannelOption.TCP_NODELAY, true)
                        .withChildOption(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new AdaptiveRecvByteBufAllocator(
                                                SMALLEST_READ_BYTES, FIRST_READ_BYTES, TURN_BYTES)
                                        .maxMessagesPerRead(1))
                        .directExecutor()
                        // The sniffer has its own deadline; this one would end HTTP connections.
                        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                        .maxInboundMessageSize(limits.messageBytesMax())
                        .maxInboundMetadataSize(limits.headerBytesMax())
                        .maxConcurrentCallsPerConnection(limits.streamsMax())
                        // As in PD and etcd; gRPC widens it for a client that has more to send.
                        .initialFlowControlWindow(64 << 10)
                        .maxRstFramesPerWindow(RESETS_PER_WINDOW, RESET_WINDOW_SECONDS);
        content.keepalive().applyTo(builder);
        listen.subList(1, listen.size()).forEach(builder::addListenAddress);
        UnknownMethods unknown = new UnknownMethods();
        for (BindableService service : content.services()) {
            ServerServiceDefinition definition = service.bindService();
            unknown.add(definition.getServiceDescriptor().getName());
            builder.addService(limited(definition));
        }
        content.tracers().forEach(builder::addStreamTracerFactory);
        content.filters().forEach(builder::addTransportFilter);
        return builder.fallbackHandlerRegistry(limited(content.others().orElse(unknown))).build();
    }

    private static ServerServiceDefinition limited(ServerServiceDefinition service) {
        ServerServiceDefinition.Builder limited =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            limited.addMethod(LimitedCall.limit(method, RequestBudget.PROCESS));
        }
        return limited.build();
    }

    private static HandlerRegistry limited(HandlerRegistry registry) {
        return new HandlerRegistry() {
            @Override
            public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                ServerMethodDefinition<?, ?> method = registry.lookupMethod(name, authority);
                return method == null ? null : LimitedCall.limit(method, RequestBudget.PROCESS);
            }
        };
    }

    /** Addresses that are listened on, in the order of the request, with the real ports. */
    public List<InetSocketAddress> addresses() {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (SocketAddress address : server.getListenSockets()) {
            addresses.add((InetSocketAddress) address);
        }
        return List.copyOf(addresses);
    }

    /** Connections that are open now, of all protocols. */
    public int openConnections() {
        return open.size();
    }

    /** Stops listening at once, lets calls under way end for the grace, then cuts them. */
    @Override
    public void close() {
        server.shutdown();
        boolean interrupted = false;
        try {
            if (!server.awaitTermination(limits.closeGrace().toMillis(), TimeUnit.MILLISECONDS)) {
                open.forEach(ClientPort::cut);
                server.awaitTermination(limits.closeGrace().toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        server.shutdownNow();
        loops.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes a connection without a word. The server's own way would reset each stream as
     * cancelled, which etcd clients take for the end of a watch; a lost connection makes them come
     * back.
     */
    private static void cut(Channel channel) {
        ChannelHandlerContext outermost = channel.pipeline().firstContext();
        if (outermost == null) {
            channel.close();
        } else {
            outermost.close();
        }
    }

    /** Names the addresses that cannot be listened on: the cause names them badly or not at all. */
    private static String explain(List<InetSocketAddress> listen, Exception failure) {
        List<String> problems = new ArrayList<>();
        for (InetSocketAddress address : listen) {
            if (address.isUnresolved()) {
                problems.add(text(address) + ": unknown host");
                continue;
            }
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(address);
            } catch (IOException e) {
                problems.add(text(address) + ": " + e.getMessage());
            }
        }
        if (problems.isEmpty()) {
            problems.add(
                    String.join(", ", listen.stream().map(ClientPort::text).toList())
                            + ": "
                            + failure.getMessage());
        }
        return "cannot listen on " + String.join("; ", problems);
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}
