package org.pdtoolkit.member.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.peer.PeerTraffic.Count;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/** Carries Raft messages between members over TCP. The handler is called on network threads. */
public final class PeerTransport implements PeerNetwork {
    /** A stream with this many unsent bytes drops messages, so Raft must keep fewer in flight. */
    public static final int SEND_BUFFER_BYTES = 16 << 20;

    private static final Logger LOG = LogManager.getLogger(PeerTransport.class);
    private static final int CONNECTIONS_MAX = OpenFiles.PROCESS.peerConnections();
    private static final int STOP_SECONDS = 2;

    /**
     * Maximum number of peers outside the local member list. Far more than a real cluster needs.
     */
    private static final int UNKNOWN_PEERS_MAX = 64;

    /**
     * TLS settings of the peer port.
     *
     * @param server the context for incoming connections, which requires a client certificate
     * @param client the context for outgoing Netty connections
     * @param sockets the factory for outgoing blocking connections
     * @param explanation describes a failed handshake for the log; may read the certificate files
     */
    public record PeerTls(
            SslContext server,
            SslContext client,
            SSLSocketFactory sockets,
            Function<Throwable, String> explanation) {
        public PeerTls(SslContext server, SslContext client, SSLSocketFactory sockets) {
            this(server, client, sockets, Throwable::getMessage);
        }
    }

    /**
     * Timeouts of peer connections.
     *
     * @param handshakeMillis time allowed from accepting a connection to receiving its HELLO
     * @param snapshotMillis time allowed for each step of sending a snapshot
     * @param silenceMillis read timeout after which a connection is considered dead. If it were
     *     above 5 s, reaching a recovered peer would be delayed by TCP's retransmission backoff
     */
    record Timeouts(int handshakeMillis, int snapshotMillis, int silenceMillis) {
        static final Timeouts DEFAULT = new Timeouts(3_000, 10_000, 4_000);
    }

    private record Peer(List<URI> urls, PeerLink control, PeerLink bulk) {}

    private final PeerIdentity self;
    private final PeerHandler handler;
    private final PeerTls tls;
    private final Timeouts timeouts;
    private final EventLoopGroup group;
    private final ExecutorService snapshotReceivers;
    private final SnapshotSender snapshots;
    private final NameLookup names;
    private final PeerTraffic traffic = new PeerTraffic();
    private final PeerLink.Dialler dialler;
    private final LogLimiter limiter = new LogLimiter();
    private final AtomicInteger accepted = new AtomicInteger();
    private final List<Channel> listeners = new ArrayList<>();
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();

    /** The peers that are not in the local member list. */
    private final Set<Long> unknownPeers = new HashSet<>();

    /** Runs the occasional blocking HTTP request to the leader. */
    private final ExecutorService requests =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("peer-request", true));

    /**
     * The accepted connections, tracked so that they can be closed explicitly. Shutting down the
     * event loop does not reliably close them.
     */
    private final ChannelGroup callers = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    private volatile boolean closed;

    /**
     * @param tls the TLS settings, or {@code null} for plaintext
     */
    public PeerTransport(PeerIdentity self, PeerHandler handler, PeerTls tls) {
        this(self, handler, tls, Timeouts.DEFAULT, InetAddress::getAllByName);
    }

    PeerTransport(
            PeerIdentity self,
            PeerHandler handler,
            PeerTls tls,
            Timeouts timeouts,
            NameLookup.HostResolver names) {
        this.self = self;
        this.handler = handler;
        this.tls = tls;
        this.timeouts = timeouts;
        this.group =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("peer", true), NioIoHandler.newFactory());
        this.snapshotReceivers =
                Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshot-in", true));
        this.snapshots =
                new SnapshotSender(
                        handler,
                        peer -> Hello.of(PeerFrame.Stream.SNAPSHOT, self, handler, peer),
                        sockets(),
                        timeouts.snapshotMillis(),
                        group,
                        traffic);
        this.names = new NameLookup(names);
        Bootstrap template =
                new Bootstrap()
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1_000)
                        .option(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(SEND_BUFFER_BYTES / 2, SEND_BUFFER_BYTES));
        this.dialler =
                new PeerLink.Dialler(
                        group, template, this.names, tls, timeouts.silenceMillis(), traffic);
    }

    @Override
    public void listen(InetSocketAddress address) throws BindException {
        ServerBootstrap server =
                new ServerBootstrap()
                        .group(group)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.SO_BACKLOG, 1024)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(new Accept());
        var bound = server.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            BindException failure =
                    new BindException(
                            "cannot listen for peers on "
                                    + address.getHostString()
                                    + ":"
                                    + address.getPort()
                                    + ": "
                                    + bound.cause().getMessage());
            failure.initCause(bound.cause());
            throw failure;
        }
        listeners.add(bound.channel());
    }

    private final class Accept extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (accepted.incrementAndGet() > CONNECTIONS_MAX || closed) {
                accepted.decrementAndGet();
                channel.close();
                return;
            }
            channel.closeFuture().addListener(done -> accepted.decrementAndGet());
            callers.add(channel);
            channel.pipeline().addLast(traffic.new Meter(0));
            if (tls != null) {
                channel.pipeline().addLast(tls.server().newHandler(channel.alloc()));
            }
            channel.pipeline()
                    .addLast(new PeerFrameDecoder(new PeerHttp(self, handler)))
                    .addLast(
                            new PeerAcceptor(
                                    self,
                                    handler,
                                    snapshotReceivers,
                                    limiter,
                                    timeouts,
                                    tls,
                                    traffic,
                                    PeerTransport.this::onUnknownPeer));
        }
    }

    private void onUnknownPeer(Hello caller) {
        List<URI> urls = new ArrayList<>();
        for (String url : caller.urls()) {
            try {
                urls.add(new URI(url));
            } catch (URISyntaxException e) {
                LOG.debug("peer sent an invalid URL: {}", e.toString());
            }
        }
        addPeer(caller.from(), urls);
    }

    @Override
    public synchronized void addPeer(long id, List<URI> urls) {
        boolean reachable = urls.stream().allMatch(u -> MemberUrl.isValid(u.toString()));
        if (id == self.memberId()
                || urls.isEmpty()
                || !reachable
                || closed
                || peers.containsKey(id)
                || unknownPeers.size() >= UNKNOWN_PEERS_MAX) {
            return;
        }
        unknownPeers.add(id);
        peers.put(id, open(id, urls));
    }

    @Override
    public synchronized void setPeers(Map<Long, List<URI>> members) {
        unknownPeers.removeIf(id -> members.containsKey(id) || handler.shouldRejectAsRemoved(id));
        for (Map.Entry<Long, Peer> known : peers.entrySet()) {
            if (!members.containsKey(known.getKey())
                    && !unknownPeers.contains(known.getKey())
                    && peers.remove(known.getKey()) != null) {
                known.getValue().control().close();
                known.getValue().bulk().close();
                traffic.close(known.getKey());
            }
        }
        members.forEach((id, urls) -> {
            if (id == self.memberId() || urls.isEmpty()) {
                return;
            }
            Peer known = peers.get(id);
            if (known == null) {
                peers.put(id, open(id, urls));
            } else if (!known.urls().equals(urls)) {
                known.control().update(urls);
                known.bulk().update(urls);
                peers.put(id, new Peer(urls, known.control(), known.bulk()));
            }
        });
        // Have each incoming connection check whether its peer was removed, and notify the peer if
        // so.
        callers.forEach(
                caller -> caller.pipeline().fireUserEventTriggered(PeerAcceptor.MEMBERS_CHANGED));
    }

    private Peer open(long id, List<URI> urls) {
        PeerLink control =
                new PeerLink(PeerFrame.Stream.CONTROL, self, id, handler, dialler, limiter);
        PeerLink bulk = new PeerLink(PeerFrame.Stream.BULK, self, id, handler, dialler, limiter);
        traffic.open(id);
        control.open(urls);
        bulk.open(urls);
        return new Peer(urls, control, bulk);
    }

    @Override
    public long connectedMillis(long peer) {
        Peer known = peers.get(peer);
        return known == null ? -1 : known.control().upMillis();
    }

    @Override
    public Optional<List<String>> announcedUrls(long peer) {
        return callers.stream()
                .map(caller -> caller.attr(PeerAcceptor.ACCEPTED).get())
                .filter(hello -> hello != null && hello.from() == peer)
                .filter(hello -> hello.stream() == PeerFrame.Stream.CONTROL)
                .map(Hello::urls)
                .findFirst();
    }

    @Override
    public MachineProbe probeMachine(long peer) {
        Peer known = peers.get(peer);
        return known == null ? () -> false : known.control().probeMachine();
    }

    @Override
    public CompletableFuture<Void> promote(long leader, long learner) {
        Peer peer = peers.get(leader);
        if (peer == null) {
            return CompletableFuture.failedFuture(new KvException(KvError.NO_LEADER));
        }
        return CompletableFuture.runAsync(
                () -> PeerHttpClient.promote(peer.urls(), learner, sockets()), requests);
    }

    private SSLSocketFactory sockets() {
        return tls == null ? null : tls.sockets();
    }

    @Override
    public PeerTraffic traffic() {
        return traffic;
    }

    @Override
    public int peersUp() {
        int up = 0;
        for (Peer peer : peers.values()) {
            up += peer.control().isUp() ? 1 : 0;
        }
        return up;
    }

    @Override
    public void send(List<Message> messages) {
        for (Message message : messages) {
            send(message);
        }
    }

    private void send(Message message) {
        Peer peer = peers.get(message.to());
        if (message.type() == MessageType.SNAP) {
            if (peer == null) {
                handler.onSnapshotSent(message.to(), false);
            } else {
                snapshots.send(message, peer.control().urlsToTry());
            }
            return;
        }
        if (peer == null) {
            return;
        }
        if (message.type() == MessageType.HEARTBEAT) {
            traffic.onHeartbeat(message.to(), message.term());
        }
        // An empty append that overtook the entries would be rejected, and all be sent again.
        boolean append = message.type() == MessageType.APP;
        boolean hasEntries = !message.entries().isEmpty();
        boolean sent = (append || hasEntries ? peer.bulk() : peer.control()).send(message);
        if (!sent) {
            traffic.add(message.to(), Count.SEND_FAILURES, 1);
        }
        if (!sent && append && hasEntries) {
            handler.onUnreachable(message.to());
        }
    }

    @Override
    public void sendNow(Message message) {
        Peer peer = peers.get(message.to());
        if (peer != null && !peer.control().sendNow(message)) {
            traffic.add(message.to(), Count.SEND_FAILURES, 1);
        }
    }

    @Override
    public void flush() {
        for (Peer peer : peers.values()) {
            peer.control().flush();
            peer.bulk().flush();
        }
    }

    @Override
    public Handshake.Reply probe(URI url, long peer, int timeoutMillis) throws IOException {
        // Allow more time with TLS: a JVM's first handshake is slow because of class loading.
        int millis =
                tls == null ? timeoutMillis : Math.max(timeoutMillis, timeouts.handshakeMillis());
        try (PeerCall call = PeerCall.connect(url, sockets(), millis)) {
            return call.open(Hello.of(PeerFrame.Stream.PROBE, self, handler, peer), handler, url);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        // Wait, because a loop that is shutting down refuses a connection that a listener accepts
        // meanwhile, and Netty logs a stack trace for it.
        for (Channel listener : listeners) {
            listener.close().awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
        }
        peers.values()
                .forEach(peer -> {
                    peer.control().close();
                    peer.bulk().close();
                });
        names.close();
        requests.shutdownNow();
        ExecutorService snapshotSenders = snapshots.close();
        // This wait also covers the outgoing connections closed above, because the single event
        // loop runs tasks in order.
        callers.close().awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
        group.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(STOP_SECONDS + 1L, TimeUnit.SECONDS);
        // Shut down this executor only after the connections are closed, because closing a
        // connection queues a task that discards its partial snapshot.
        snapshotReceivers.shutdown();
        awaitEnd(snapshotSenders);
        awaitEnd(snapshotReceivers);
    }

    /** Waits for the snapshot threads, because they use the storage, which is closed next. */
    private static void awaitEnd(ExecutorService executor) {
        try {
            if (!executor.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a snapshot transfer is still running at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
