package org.pdtoolkit.net.port;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ReflectiveChannelFactory;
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
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.units.TlsFileException;

/**
 * The client port, which serves gRPC and HTTP/1.1 on the same addresses (ADR 0001).
 *
 * <p>gRPC services run directly on the event loops, because a thread handoff doubles the cost of a
 * TSO request. Services and {@link HttpHandler}s must therefore never block; blocking work needs
 * its own executor. Large requests are parsed and handled on the {@link RequestBudget} workers.
 *
 * <p>Thread-safe. {@link #close} blocks while calls finish; see {@link PortLimits#closeGrace}.
 */
public final class ClientPort implements AutoCloseable {
    private static final int BACKLOG = 4096;

    /**
     * Maximum bytes read from one connection before the event loop moves to the next. A store that
     * sends thousands of region heartbeats must not delay TSO requests.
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
    private final AtomicBoolean refusesGrpc;
    private final CompletableFuture<PortHandlers> handlers;

    private ClientPort(Server server, EventLoops loops, ConnectionSetup setup) {
        this.server = server;
        this.loops = loops;
        this.limits = setup.limits();
        this.open = setup.open();
        this.refusesGrpc = setup.refusesGrpc();
        this.handlers = setup.gate();
    }

    /** Starts a port with the default limits. */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http) {
        return start(listen, tls, services, http, PortLimits.defaults());
    }

    /** Starts a port that serves requests immediately. */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http,
            PortLimits limits) {
        return start(listen, tls, services, http, limits, CompletableFuture.completedFuture(null));
    }

    /**
     * Starts listening on every address.
     *
     * @param listen at least one address; port 0 picks a free port, see {@link #addresses}
     * @param gate completes when the port may start reading requests; clients can already connect
     *     before then
     * @throws PortException if an address is in use or unresolvable, or a TLS file is invalid; no
     *     address stays open in that case
     */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http,
            PortLimits limits,
            CompletableFuture<?> gate) {
        return start(listen, tls, PortServices.of(services, http), limits, gate);
    }

    /**
     * Like {@link #start(List, Optional, List, HttpHandler, PortLimits, CompletableFuture)}, but
     * takes the services and handlers as one {@link PortServices}.
     */
    public static ClientPort start(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            PortServices content,
            PortLimits limits,
            CompletableFuture<?> gate) {
        ClientPort port = listen(listen, tls, content, limits);
        port.serve(content, gate);
        return port;
    }

    /**
     * Starts listening, and lets connections wait until {@link #serve} is called.
     *
     * @param content supplies only the protocols, the keepalive settings and the filters
     * @throws PortException as {@link #start} does
     */
    public static ClientPort listen(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            PortServices content,
            PortLimits limits) {
        return listen(listen, tls, Plaintext.NONE, content, limits);
    }

    /** Starts listening on a TLS port that also accepts plaintext from some clients. */
    public static ClientPort listen(
            List<InetSocketAddress> listen,
            Optional<TlsFiles> tls,
            Plaintext plaintext,
            PortServices content,
            PortLimits limits) {
        Optional<SslContext> context = tls.map(files -> context(files, content.traffic()));
        ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

        ConnectionSetup setup =
                new ConnectionSetup(
                        context,
                        plaintext,
                        new HandshakeLog(tls),
                        limits,
                        content.traffic(),
                        open,
                        new AtomicBoolean(),
                        new CompletableFuture<>());
        EventLoops loops = EventLoops.open(limits.ioThreads());
        Server server = build(listen, content, setup, loops);
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            server.shutdownNow();
            loops.close();
            throw new PortException(explain(listen, e), e);
        }
        return new ClientPort(server, loops, setup);
    }

    /**
     * Serves these services and handlers from the moment that {@code gate} completes. Call once.
     */
    public void serve(PortServices content, CompletableFuture<?> gate) {
        PortHandlers ready = new PortHandlers(content);
        CompletableFuture<?> unused =
                gate.whenComplete((done, failure) -> handlers.complete(ready));
    }

    private static SslContext context(TlsFiles files, ServedProtocols traffic) {
        try {
            return TlsContexts.clientPort(files, traffic.protocols());
        } catch (TlsFileException e) {
            throw new PortException(e.getMessage(), e);
        }
    }

    private static Server build(
            List<InetSocketAddress> listen,
            PortServices content,
            ConnectionSetup setup,
            EventLoops loops) {
        PortLimits limits = setup.limits();
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(listen.get(0), PortNegotiator.credentials(setup))
                        .channelFactory(() ->
                                ConnectionBudget.PROCESS.guard(
                                        new ReflectiveChannelFactory<>(loops.channelType())
                                                .newChannel()))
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
                        // Disable gRPC's handshake timeout, which would close HTTP/1.1 connections.
                        // ProtocolSniffer enforces a handshake timeout instead.
                        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                        .maxInboundMessageSize(limits.messageBytesMax())
                        .maxInboundMetadataSize(limits.headerBytesMax())
                        .maxConcurrentCallsPerConnection(limits.streamsMax())
                        // Use the same initial HTTP/2 flow-control window as PD and etcd. gRPC
                        // grows the window for busy clients.
                        .initialFlowControlWindow(64 << 10)
                        .maxRstFramesPerWindow(RESETS_PER_WINDOW, RESET_WINDOW_SECONDS);
        content.keepalive().applyTo(builder);
        listen.subList(1, listen.size()).forEach(builder::addListenAddress);
        content.filters().forEach(builder::addTransportFilter);
        builder.addStreamTracerFactory(
                new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(
                            String method, Metadata headers) {
                        return setup.handlers().newTracer(method, headers);
                    }
                });
        builder.fallbackHandlerRegistry(
                new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(
                            String name, String authority) {
                        return setup.handlers().method(name, authority);
                    }
                });
        return builder.build();
    }

    /** Returns the bound addresses with their actual ports, in the order given at start. */
    public List<InetSocketAddress> addresses() {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (SocketAddress address : server.getListenSockets()) {
            addresses.add((InetSocketAddress) address);
        }
        return List.copyOf(addresses);
    }

    /** Returns the number of open connections of all protocols. */
    public int openConnections() {
        return open.size();
    }

    /**
     * Starts or stops refusing gRPC connections, except those of clients that make only one call.
     * Starting closes the open ones, as a crash does.
     */
    public void refuseGrpc(boolean refuse) {
        if (!refusesGrpc.getAndSet(refuse) && refuse) {
            open.stream()
                    .filter(channel -> channel.hasAttr(ProtocolSniffer.EVICTABLE))
                    .forEach(ClientPort::closeAbruptly);
        }
    }

    /** Stops listening, and sends GOAWAY to gRPC clients. Does not block. */
    public void stopAccepting() {
        server.shutdown();
    }

    /**
     * Stops listening, waits up to the grace period for calls in progress, then closes their
     * connections.
     */
    @Override
    public void close() {
        server.shutdown();
        boolean interrupted = false;
        try {
            if (!server.awaitTermination(limits.closeGrace().toMillis(), TimeUnit.MILLISECONDS)) {
                open.forEach(ClientPort::closeAbruptly);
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
     * Closes a connection without sending any frames. A gRPC shutdown would reset each stream as
     * cancelled, which etcd clients treat as the end of a watch. After a lost connection they
     * reconnect instead.
     */
    private static void closeAbruptly(Channel channel) {
        ChannelHandlerContext outermost = channel.pipeline().firstContext();
        if (outermost == null) {
            channel.close();
        } else {
            outermost.close();
        }
    }

    /**
     * Builds an error message that names the failing addresses, which the exception often omits.
     */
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
