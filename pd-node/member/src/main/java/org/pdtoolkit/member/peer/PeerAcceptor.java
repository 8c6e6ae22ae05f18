package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.AttributeKey;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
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

    /** The channel attribute with the HELLO of a connection whose history was accepted. */
    static final AttributeKey<Hello> ACCEPTED = AttributeKey.valueOf("accepted-hello");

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

    /** The dialler's history, or {@code null} until its first frame after HELLO. */
    private HistoryStamp theirs;

    /** This member's history when it was last compared with {@link #theirs}. */
    private HistoryStamp compared;

    /**
     * Whether the connecting member sends and expects keep-alive frames. Earlier pd-node versions
     * do not.
     */
    private boolean keptAlive;

    /** Takes the history of a dialler whose HELLO was refused; otherwise {@code null}. */
    private Consumer<HistoryStamp> refused;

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
        if (refused != null) {
            context.close();
        } else if (hello == null && !ended) {
            exceptionCaught(context, ReadTimeoutException.INSTANCE);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, PeerFrame frame) {
        if (ended) {
            frame.payload().release();
        } else if (refused != null) {
            try {
                if (frame.type() == PeerFrame.Type.HISTORY) {
                    refused.accept(HandshakeCodec.readStamp(frame.payload()));
                }
            } finally {
                frame.payload().release();
                ended = true;
                context.close();
            }
        } else if (hello == null) {
            try {
                handleHello(context, frame);
            } finally {
                frame.payload().release();
            }
        } else if (!admit(context, frame)) {
            frame.payload().release();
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
        PeerIdentity from = new PeerIdentity(caller.clusterId(), caller.from());
        Handshake.Reply reply = Handshake.reply(self, handler, from, caller.to());
        if (reply.refusal() != null) {
            refuse(context, caller, reply.refusal());
            return;
        }
        hello = caller;
        context.pipeline().get(PeerTraffic.Meter.class).identify(caller.from());
        if (caller.stream() == PeerFrame.Stream.SNAPSHOT) {
            context.pipeline()
                    .addLast(new ReadTimeoutHandler(SNAPSHOT_SILENCE_SECONDS))
                    .addLast(new SnapshotReceiver(handler, caller, snapshotExecutor, traffic));
        }
        ChannelFuture welcomed =
                context.writeAndFlush(
                        PeerFrame.encode(
                                context.alloc(),
                                PeerFrame.Type.WELCOME,
                                out ->
                                        HandshakeCodec.writeWelcome(
                                                out, reply, handler.promiseMillis())));
        if (caller.stream() == PeerFrame.Stream.PROBE) {
            ended = true;
            welcomed.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /**
     * Compares the histories if either has changed, and returns whether the frame is still to be
     * processed. A dialler's first frame must be HISTORY.
     */
    private boolean admit(ChannelHandlerContext context, PeerFrame frame) {
        boolean first = theirs == null;
        boolean announced = frame.type() == PeerFrame.Type.HISTORY;
        HistoryStamp mine = handler.stamp();
        if (announced) {
            try {
                theirs = HandshakeCodec.readStamp(frame.payload());
            } catch (IllegalArgumentException e) {
                exceptionCaught(context, e);
                return false;
            }
        } else if (first) {
            exceptionCaught(
                    context,
                    new IllegalArgumentException(
                            "the peer sent "
                                    + frame.type()
                                    + " before its lineage; upgrade it to release 0.10.0 first"));
            return false;
        } else if (mine.equals(compared)) {
            return true;
        }
        compared = mine;
        if (!Handshake.admit(handler, hello.from(), hello.urls(), theirs)) {
            refuseAndClose(context, Refusal.WRONG_DATA);
            return false;
        }
        if (first) {
            context.channel().attr(ACCEPTED).set(hello);
            if (!handler.isMember(hello.from())) {
                // Accept this unknown member as a peer. The membership may have changed while this
                // member was down, and the unknown member may even be the leader.
                strangers.accept(hello);
            }
            handler.onPromise(hello.from(), hello.promiseMillis());
        }
        return !announced;
    }

    private void refuse(ChannelHandlerContext context, Hello caller, Refusal refusal) {
        if (limiter.allow(refusal.name() + caller.from())) {
            LOG.warn(
                    "peer connection refused: reason={} from={} cluster={} remote={} hint=\"{}\"",
                    refusal,
                    handler.nameOf(caller.from()),
                    Long.toHexString(caller.clusterId()),
                    context.channel().remoteAddress(),
                    refusal == Refusal.REMOVED
                            ? "a removed member has started; stop it if it does not exit"
                            : "the caller has the data or the --initial-cluster of another cluster;"
                                    + " run 'pdctl recover' with the client URLs of all members");
        }
        if (refusal == Refusal.REMOVED) {
            refuseAndClose(context, refusal);
            return;
        }
        // Wait for the caller's history, because an older cluster may claim this address.
        refused =
                stamp ->
                        handler.onRefusedCaller(
                                new ForeignPeer(
                                        caller.from(), caller.urls(), stamp, refusal, false));
        context.writeAndFlush(refusalFrame(context, refusal), context.voidPromise());
    }

    private void refuseAndClose(ChannelHandlerContext context, Refusal refusal) {
        ended = true;
        context.writeAndFlush(refusalFrame(context, refusal))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private ByteBuf refusalFrame(ChannelHandlerContext context, Refusal refusal) {
        return PeerFrame.encode(
                context.alloc(),
                PeerFrame.Type.REFUSED,
                out -> HandshakeCodec.writeRefusal(out, refusal, handler.stamp()));
    }

    private void keepAlive(ChannelHandlerContext context) {
        if (!keptAlive) {
            keptAlive = true;
            context.pipeline().addFirst(new KeepAlive(timeouts.silenceMillis()).enablePings());
        }
    }

    private void receive(PeerFrame frame) {
        boolean proven = frame.type() == PeerFrame.Type.PROVEN;
        if (!proven && frame.type() != PeerFrame.Type.MESSAGE) {
            throw new IllegalArgumentException(
                    "a " + frame.type() + " frame is not allowed on a message stream");
        }
        EntryProof proof = proven ? HandshakeCodec.takeProof(frame.payload()) : EntryProof.NONE;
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
        handler.onMessage(message, proof);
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
