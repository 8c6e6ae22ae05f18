package org.pdtoolkit.member.peer;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * The server side of a peer connection. Validates the connecting member, then passes its messages
 * to the {@link PeerHandler}.
 */
final class PeerAcceptor extends SimpleChannelInboundHandler<PeerFrame> {
    /**
     * Netty user event fired after a membership change, to check whether the member at the other
     * end has been removed.
     */
    static final Object MEMBERS_CHANGED = new Object();

    private static final Logger LOG = LogManager.getLogger(PeerAcceptor.class);

    /** Read timeout of a snapshot stream. A stalled stream would block the next snapshot. */
    private static final int SNAPSHOT_SILENCE_SECONDS = 30;

    private final PeerIdentity self;
    private final PeerHandler handler;
    private final Executor snapshotExecutor;
    private final LogLimiter limiter;
    private final PeerTransport.Timeouts timeouts;
    private final PeerTransport.PeerTls tls;
    private final PeerTraffic traffic;
    private final Consumer<Hello> strangers;
    private Hello hello;

    /**
     * Whether the connecting member sends and expects keep-alive frames. Earlier pd-node versions
     * do not.
     */
    private boolean keptAlive;

    /** Whether the connection is closing. Frames that were already read are then ignored. */
    private boolean ended;

    /**
     * @param strangers called when a connecting member belongs to this cluster but is not in the
     *     local member list
     */
    PeerAcceptor(
            PeerIdentity self,
            PeerHandler handler,
            Executor snapshotExecutor,
            LogLimiter limiter,
            PeerTransport.Timeouts timeouts,
            PeerTransport.PeerTls tls,
            PeerTraffic traffic,
            Consumer<Hello> strangers) {
        super(false);
        this.strangers = strangers;
        this.self = self;
        this.handler = handler;
        this.snapshotExecutor = snapshotExecutor;
        this.limiter = limiter;
        this.timeouts = timeouts;
        this.tls = tls;
        this.traffic = traffic;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // The handshake timeout starts when the connection is accepted and is not reset by reads,
        // so a slow sender cannot extend it.
        var deadline =
                context.executor()
                        .schedule(
                                () -> onHandshakeDeadline(context),
                                timeouts.handshakeMillis(),
                                TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(closed -> deadline.cancel(false));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        // Disable the handshake timeout. The HTTP handler has taken over the connection and has its
        // own timeout.
        ended = true;
    }

    private void onHandshakeDeadline(ChannelHandlerContext context) {
        if (hello == null && !ended) {
            exceptionCaught(context, ReadTimeoutException.INSTANCE);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, PeerFrame frame) {
        if (ended) {
            frame.payload().release();
        } else if (hello == null) {
            try {
                handleHello(context, frame);
            } finally {
                frame.payload().release();
            }
        } else if (hello.stream() == PeerFrame.Stream.SNAPSHOT) {
            context.fireChannelRead(frame);
        } else {
            try {
                if (frame.type() == PeerFrame.Type.ALIVE) {
                    keepAlive(context);
                } else {
                    receive(frame);
                }
            } finally {
                frame.payload().release();
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event != MEMBERS_CHANGED) {
            context.fireUserEventTriggered(event);
        } else if (hello != null && !ended && handler.shouldRejectAsRemoved(hello.from())) {
            refuse(context, hello, Refusal.REMOVED);
        }
    }

    private void handleHello(ChannelHandlerContext context, PeerFrame frame) {
        if (frame.type() != PeerFrame.Type.HELLO) {
            throw new IllegalArgumentException("first frame is " + frame.type() + ", not HELLO");
        }
        Hello caller = Hello.decode(frame.payload());
        Refusal refusal = validate(caller);
        if (refusal != null) {
            refuse(context, caller, refusal);
            return;
        }
        hello = caller;
        if (!handler.isMember(caller.from()) && caller.stream() != PeerFrame.Stream.PROBE) {
            // Accept this unknown member as a peer. The membership may have changed while this
            // member was down, and the unknown member may even be the leader.
            strangers.accept(caller);
        }
        context.pipeline().get(PeerTraffic.Meter.class).identify(caller.from());
        handler.onPromise(caller.from(), caller.promiseMillis());
        if (caller.stream() == PeerFrame.Stream.SNAPSHOT) {
            context.pipeline()
                    .addLast(new ReadTimeoutHandler(SNAPSHOT_SILENCE_SECONDS))
                    .addLast(new SnapshotReceiver(handler, caller, snapshotExecutor, traffic));
        }
        int flags = handler.hasPublished(caller.from()) ? 1 : 0;
        ChannelFuture welcomed =
                context.writeAndFlush(
                        PeerFrame.encode(
                                context.alloc(),
                                PeerFrame.Type.WELCOME,
                                out ->
                                        out.writeByte(flags)
                                                .writeInt(handler.promiseMillis())
                                                .writeByte(1)));
        if (caller.stream() == PeerFrame.Stream.PROBE) {
            ended = true;
            welcomed.addListener(ChannelFutureListener.CLOSE);
        }
    }

    private Refusal validate(Hello caller) {
        if (caller.clusterId() != self.clusterId()) {
            return Refusal.WRONG_CLUSTER;
        }
        if (caller.to() != self.memberId()) {
            return Refusal.WRONG_MEMBER;
        }
        if (handler.shouldRejectAsRemoved(caller.from())) {
            return Refusal.REMOVED;
        }
        long mine = handler.incarnation();
        if (mine != 0 && caller.incarnation() != 0 && mine != caller.incarnation()) {
            return Refusal.WRONG_DATA;
        }
        return null;
    }

    private void refuse(ChannelHandlerContext context, Hello caller, Refusal refusal) {
        ended = true;
        if (limiter.allow(refusal.name() + caller.from())) {
            LOG.warn(
                    "peer connection refused: reason={} from={} cluster={} remote={}",
                    refusal,
                    handler.nameOf(caller.from()),
                    Long.toHexString(caller.clusterId()),
                    context.channel().remoteAddress());
        }
        context.writeAndFlush(
                        PeerFrame.encode(
                                context.alloc(),
                                PeerFrame.Type.REFUSED,
                                out -> out.writeByte(refusal.ordinal())))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private void keepAlive(ChannelHandlerContext context) {
        if (!keptAlive) {
            keptAlive = true;
            context.pipeline().addFirst(new KeepAlive(timeouts.silenceMillis()).enablePings());
        }
    }

    private void receive(PeerFrame frame) {
        if (frame.type() != PeerFrame.Type.MESSAGE) {
            throw new IllegalArgumentException(
                    "a " + frame.type() + " frame is not allowed on a message stream");
        }
        Message message = MessageCodec.decode(frame.payload());
        if (message.type() == MessageType.SNAP) {
            throw new IllegalArgumentException("SNAP message outside a snapshot stream");
        }
        if (message.to() != self.memberId() || message.from() != hello.from()) {
            // Forwarded reads, leader transfers and proposals keep their original sender. In all
            // other messages the sender must be the member that opened this connection.
            boolean forwarded =
                    message.to() == self.memberId()
                            && handler.isMember(message.from())
                            && (message.type() == MessageType.READ_INDEX
                                    || message.type() == MessageType.TRANSFER_LEADER
                                    || message.type() == MessageType.PROP);
            if (!forwarded) {
                throw new IllegalArgumentException(
                        "unexpected message from "
                                + handler.nameOf(message.from())
                                + " to "
                                + handler.nameOf(message.to())
                                + " on a connection opened by "
                                + handler.nameOf(hello.from()));
            }
        }
        handler.onMessage(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (ended) {
            return;
        }
        ended = true;
        Throwable root =
                cause instanceof DecoderException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        if (root instanceof SSLException && hello == null) {
            if (limiter.allow("accept-" + root.getClass().getSimpleName())) {
                LOG.warn(
                        "TLS handshake with a peer failed: remote={} cause=\"{}\"",
                        context.channel().remoteAddress(),
                        tls.explanation().apply(root));
            }
        } else if (limiter.allow("accept-" + root.getClass().getSimpleName())) {
            LOG.warn(
                    "peer connection closed: remote={} cause=\"{}\"",
                    context.channel().remoteAddress(),
                    describe(root));
        }
        context.close();
    }

    private String describe(Throwable cause) {
        if (cause instanceof ReadTimeoutException) {
            return "the peer sent no HELLO frame within " + timeouts.handshakeMillis() + " ms";
        }
        return cause instanceof KeepAlive.IdleTimeoutException
                ? cause.getMessage()
                : cause.toString();
    }
}
