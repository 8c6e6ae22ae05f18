package org.pdtoolkit.member.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.peer.PeerTraffic.Count;
import org.pdtoolkit.raft.Message;

/**
 * The client side of one stream to a peer. Reconnects until it is closed. A message that cannot be
 * sent immediately is dropped and reported, and Raft retransmits it.
 *
 * <p>The consensus thread calls {@link #send} and {@link #flush}. Everything else runs on the
 * link's event loop.
 */
final class PeerLink {
    private static final Logger LOG = LogManager.getLogger(PeerLink.class);
    private static final String CLOSED = "connection closed by the peer";
    private static final long BACKOFF_MIN_MILLIS = 20;

    /**
     * Maximum delay between connection attempts. Together with the connect timeout, it bounds the
     * time to reconnect to a recovered peer.
     */
    private static final long BACKOFF_MAX_MILLIS = 300;

    private static final long REFUSED_MILLIS = 1_000;
    private static final int DIAL_FAILURES_MAX = 10;

    private final PeerFrame.Stream stream;
    private final PeerIdentity self;
    private final long peer;
    private final PeerHandler handler;
    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final int silenceMillis;
    private final LogLimiter limiter;
    private volatile List<URI> urls;
    private volatile Channel ready;

    /** The history last sent on {@link #ready}, or {@code null} if the peer does not compare it. */
    private volatile HistoryStamp announced;

    private volatile boolean comparesLogs;
    private volatile URI readyUrl;
    private volatile long readyNanos;
    private volatile boolean closed;
    private Channel dialling;
    private long backoffMillis = BACKOFF_MIN_MILLIS;
    private int attempt;

    /** The addresses of the current URL that this attempt has not tried yet. */
    private final Deque<InetAddress> untried = new ArrayDeque<>();

    /** The address at which the peer last accepted this link, or {@code null}. */
    private InetAddress readyAddress;

    /** The dial errors logged since the peer was last connected. */
    private final Set<String> dialFailures = new HashSet<>();

    /** The reason to log when the connection closes. */
    private String failure = CLOSED;

    /**
     * Whether to log the next successful connection. True initially, and again after a disconnect
     * was logged.
     */
    private boolean logNextConnect = true;

    /**
     * Frames queued by {@link #send} until {@link #flush}. Accessed only by the consensus thread.
     */
    private final List<ByteBuf> unsent = new ArrayList<>();

    private long unsentBytes;

    PeerLink(
            PeerFrame.Stream stream,
            PeerIdentity self,
            long peer,
            PeerHandler handler,
            Dialler dialler,
            LogLimiter limiter) {
        this.stream = stream;
        this.self = self;
        this.peer = peer;
        this.handler = handler;
        this.limiter = limiter;
        this.loop = dialler.group().next();
        this.bootstrap = dialler.bootstrap(loop);
        this.names = dialler.names();
        this.tls = dialler.tls();
        this.silenceMillis = dialler.silenceMillis();
        this.traffic = dialler.traffic();
    }

    private final NameLookup names;
    private final PeerTransport.PeerTls tls;
    private final PeerTraffic traffic;

    /**
     * Connection settings shared by all links.
     *
     * @param silenceMillis read timeout after which a connection is considered dead
     */
    record Dialler(
            EventLoopGroup group,
            Bootstrap template,
            NameLookup names,
            PeerTransport.PeerTls tls,
            int silenceMillis,
            PeerTraffic traffic) {
        Bootstrap bootstrap(EventLoop loop) {
            return template.clone(loop);
        }
    }

    void open(List<URI> peerUrls) {
        urls = peerUrls;
        loop.execute(this::dial);
    }

    void update(List<URI> peerUrls) {
        urls = peerUrls;
    }

    boolean isUp() {
        return ready != null;
    }

    /** Returns the peer's URLs, starting with the last one that worked. */
    List<URI> urlsToTry() {
        List<URI> sorted = new ArrayList<>(urls);
        URI working = readyUrl;
        if (sorted.remove(working)) {
            sorted.add(0, working);
        }
        return sorted;
    }

    /** Returns how long the link has been connected, or a negative value if it is down. */
    long upMillis() {
        return isUp() ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readyNanos) : -1;
    }

    MachineProbe probeMachine() {
        Channel channel = ready;
        SocketAddress address = channel == null ? null : channel.remoteAddress();
        return address == null ? () -> false : TcpProbe.start(address);
    }

    /** Queues a message for {@link #flush}. Returns false if the message was dropped. */
    boolean send(Message message) {
        Channel channel = ready;
        if (channel == null || channel.bytesBeforeUnwritable() <= unsentBytes) {
            return false;
        }
        announceChange(channel);
        ByteBuf frame = encode(channel, message);
        unsent.add(frame);
        unsentBytes += frame.readableBytes();
        return true;
    }

    /** Sends a message ahead of the queued ones. Returns false if it was dropped. Thread-safe. */
    boolean sendNow(Message message) {
        Channel channel = ready;
        if (channel == null || !channel.isWritable()) {
            return false;
        }
        announceChange(channel);
        channel.writeAndFlush(encode(channel, message), channel.voidPromise());
        return true;
    }

    /** Sends this member's history again if it has changed since the connection was opened. */
    private void announceChange(Channel channel) {
        HistoryStamp sent = announced;
        if (sent != null && !sent.equals(handler.stamp())) {
            announce(channel);
        }
    }

    private void announce(Channel channel) {
        HistoryStamp stamp = handler.stamp();
        channel.writeAndFlush(
                PeerFrame.encode(
                        channel.alloc(),
                        PeerFrame.Type.HISTORY,
                        out -> HandshakeCodec.writeStamp(out, stamp)),
                channel.voidPromise());
        announced = stamp;
    }

    private ByteBuf encode(Channel channel, Message message) {
        // A forwarded message names its first sender, to whom the proof would be attributed.
        boolean proven = comparesLogs && message.from() == self.memberId();
        return PeerFrame.encode(
                channel.alloc(),
                proven ? PeerFrame.Type.PROVEN : PeerFrame.Type.MESSAGE,
                out -> {
                    MessageCodec.encode(message, out);
                    if (proven) {
                        out.writeBytes(handler.proofFor(peer).encode());
                    }
                });
    }

    /** Sends all queued frames in one write, because each write wakes up the event loop. */
    void flush() {
        if (unsent.isEmpty()) {
            return;
        }
        ByteBuf all = Unpooled.wrappedBuffer(unsent.toArray(ByteBuf[]::new));
        unsent.clear();
        unsentBytes = 0;
        Channel channel = ready;
        if (channel == null) {
            all.release();
        } else {
            channel.writeAndFlush(all, channel.voidPromise());
        }
    }

    void close() {
        closed = true;
        loop.execute(() -> {
            if (dialling != null) {
                dialling.close();
            }
        });
    }

    private void dial() {
        if (closed) {
            return;
        }
        URI url = urls.get(Math.floorMod(attempt++, urls.size()));
        MemberUrl place = MemberUrl.of(url.toString());
        Future<List<InetAddress>> lookup = names.resolve(place.host(), loop);
        lookup.addListener(done -> {
            if (done.isSuccess()) {
                untried.addAll(lookup.getNow());
                if (untried.remove(readyAddress)) {
                    untried.addFirst(readyAddress);
                }
                dialNextAddress(url);
            } else {
                logUnreachable(url, done.cause().getMessage());
                onClosed(url);
            }
        });
    }

    private void dialNextAddress(URI url) {
        if (closed) {
            return;
        }
        int port = MemberUrl.of(url.toString()).port();
        ChannelFuture future =
                bootstrap.clone().handler(new Initializer(url)).connect(untried.remove(), port);
        dialling = future.channel();
        future.addListener(done -> onDialled(url, done.isSuccess(), done.cause()));
        dialling.closeFuture().addListener(done -> onClosed(url));
    }

    private void onDialled(URI url, boolean success, Throwable cause) {
        if (!success) {
            logUnreachable(url, cause.getMessage());
        }
    }

    /** Logs each distinct error once until the peer is connected. */
    private void logUnreachable(URI url, String cause) {
        if (!closed
                && stream == PeerFrame.Stream.CONTROL
                && dialFailures.size() < DIAL_FAILURES_MAX
                && dialFailures.add(cause)) {
            LOG.info(
                    "peer not reachable yet: peer={} url={} cause=\"{}\"",
                    handler.nameOf(peer),
                    url,
                    cause);
        }
    }

    /** Logs a connection that ended before the peer's first frame, if TLS may be the reason. */
    private void logUnanswered(URI url, Channel channel, Throwable cause) {
        Supplier<String> reason;
        if (url.getScheme().equals("https") != (tls != null)) {
            reason =
                    () ->
                            "the peer's URL and this member's peer-urls must both use"
                                    + " http:// or both https://";
        } else if (cause instanceof SSLException) {
            reason = () -> tls.explanation().apply(cause);
        } else {
            SslHandler ssl = channel.pipeline().get(SslHandler.class);
            boolean secured = ssl != null && ssl.handshakeFuture().isSuccess();
            String why = cause == null ? CLOSED : failure;
            boolean hungUp = !secured && (cause == null || cause instanceof SocketException);
            logUnreachable(
                    url,
                    hungUp ? why + "; check that it listens with " + url.getScheme() + "://" : why);
            return;
        }
        if (!closed && stream == PeerFrame.Stream.CONTROL && limiter.allow("tls-" + peer)) {
            LOG.warn(
                    "TLS handshake with a peer failed: peer={} url={} cause=\"{}\"",
                    handler.nameOf(peer),
                    url,
                    reason.get());
        }
    }

    private void onClosed(URI url) {
        boolean wasUp = ready != null;
        ready = null;
        if (closed) {
            return;
        }
        if (!untried.isEmpty()) {
            loop.execute(() -> dialNextAddress(url));
            return;
        }
        if (wasUp && stream == PeerFrame.Stream.CONTROL) {
            traffic.setConnected(peer, false);
            traffic.add(peer, Count.DISCONNECTS, 1);
        }
        if (wasUp) {
            handler.onUnreachable(peer);
            if (stream == PeerFrame.Stream.CONTROL && limiter.allow("lost-" + peer)) {
                LOG.warn("peer lost: peer={} cause=\"{}\"", handler.nameOf(peer), failure);
                logNextConnect = true;
            }
        }
        loop.schedule(this::dial, backoffMillis, TimeUnit.MILLISECONDS);
        backoffMillis = Math.min(BACKOFF_MAX_MILLIS, backoffMillis * 2);
    }

    private void onWelcome(Channel channel, URI url) {
        backoffMillis = BACKOFF_MIN_MILLIS;
        untried.clear();
        readyAddress = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        readyUrl = url;
        readyNanos = System.nanoTime();
        ready = channel;
        failure = CLOSED;
        if (stream == PeerFrame.Stream.CONTROL) {
            traffic.setConnected(peer, true);
        }
        if (stream == PeerFrame.Stream.CONTROL && logNextConnect) {
            dialFailures.clear();
            LOG.info("peer connected: peer={} url={}", handler.nameOf(peer), url);
            logNextConnect = false;
        }
    }

    private final class Initializer extends ChannelInitializer<Channel> {
        private final URI url;

        Initializer(URI url) {
            this.url = url;
        }

        @Override
        protected void initChannel(Channel channel) {
            KeepAlive keepAlive = new KeepAlive(silenceMillis);
            if (tls != null) {
                MemberUrl place = MemberUrl.of(url.toString());
                channel.pipeline()
                        .addLast(
                                tls.client()
                                        .newHandler(channel.alloc(), place.host(), place.port()));
            }
            channel.pipeline()
                    .addFirst(traffic.new Meter(peer), keepAlive)
                    .addLast(new PeerFrameDecoder())
                    .addLast(new Caller(url, keepAlive));
        }
    }

    private final class Caller extends SimpleChannelInboundHandler<PeerFrame> {
        private final URI url;
        private final KeepAlive keepAlive;
        private boolean answered;
        private boolean peerPublished;
        private Throwable error;

        Caller(URI url, KeepAlive keepAlive) {
            super(false);
            this.url = url;
            this.keepAlive = keepAlive;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            peerPublished = handler.hasPublished(peer);
            Hello hello = Hello.of(stream, self, handler, peer);
            context.write(context.alloc().buffer(8).writeBytes(PeerFrame.PREFACE));
            context.writeAndFlush(
                    PeerFrame.encode(context.alloc(), PeerFrame.Type.HELLO, hello::encode));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, PeerFrame frame) {
            answered = true;
            try {
                if (frame.type() != PeerFrame.Type.ALIVE) {
                    onResponse(context, HandshakeCodec.read(frame));
                }
            } finally {
                frame.payload().release();
            }
        }

        private void onResponse(ChannelHandlerContext context, HandshakeCodec.Response response) {
            Handshake.Reply reply = response.reply();
            boolean usable = Handshake.onReply(handler, peer, url.toString(), peerPublished, reply);
            announced = null;
            comparesLogs = response.comparesLogs();
            // Also after a mismatch or a refusal, so that the peer knows what it has met.
            announce(context.channel());
            if (!usable) {
                backoffMillis = REFUSED_MILLIS;
                context.close();
                return;
            }
            handler.onPromise(peer, response.promiseMillis());
            keepAlive.enablePings();
            KeepAlive.ping(context);
            onWelcome(context.channel(), url);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!answered) {
                logUnanswered(url, context.channel(), error);
            }
            context.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (error == null) {
                error = cause instanceof DecoderException ? cause.getCause() : cause;
            }
            failure = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            context.close();
        }
    }
}
