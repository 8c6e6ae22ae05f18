package org.pdtoolkit.member.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.peer.PeerTraffic.Count;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * The server side of a snapshot stream, which consists of the Raft message, content chunks and an
 * END frame.
 *
 * <p>Disk writes run on the single thread of {@code executor}. Reading from the connection pauses
 * meanwhile.
 */
final class SnapshotReceiver extends SimpleChannelInboundHandler<PeerFrame> {
    private static final Logger LOG = LogManager.getLogger(SnapshotReceiver.class);

    private final PeerHandler handler;
    private final Hello hello;
    private final Executor executor;
    private final PeerTraffic traffic;
    private final long startedNanos = System.nanoTime();

    /** Stores the incoming snapshot. Accessed only on the executor's thread. */
    private PeerHandler.SnapshotSink sink;

    /** Whether the transfer has completed or failed. Remaining frames are then ignored. */
    private boolean ended;

    SnapshotReceiver(PeerHandler handler, Hello hello, Executor executor, PeerTraffic traffic) {
        super(false);
        this.handler = handler;
        this.hello = hello;
        this.executor = executor;
        this.traffic = traffic;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, PeerFrame frame) {
        context.channel().config().setAutoRead(false);
        executor.execute(() -> {
            try {
                if (!ended) {
                    take(context, frame);
                }
                context.channel().config().setAutoRead(true);
            } catch (IOException | RuntimeException e) {
                abandon();
                fail(context, e);
            } finally {
                frame.payload().release();
            }
        });
    }

    private void take(ChannelHandlerContext context, PeerFrame frame) throws IOException {
        switch (frame.type()) {
            case MESSAGE -> begin(frame);
            case CHUNK -> content(frame);
            case END -> complete(context);
            default ->
                    throw new IllegalArgumentException(
                            "a " + frame.type() + " frame is not allowed on a snapshot stream");
        }
    }

    private void begin(PeerFrame frame) {
        Message message = MessageCodec.decode(frame.payload());
        if (sink != null
                || message.type() != MessageType.SNAP
                || message.from() != hello.from()
                || message.to() != hello.to()) {
            throw new IllegalArgumentException(
                    "a snapshot stream must begin with a single SNAP message from the"
                            + " connecting member, got "
                            + message.type());
        }
        sink = handler.receiveSnapshot(message);
    }

    private void content(PeerFrame frame) throws IOException {
        if (sink == null) {
            throw new IllegalArgumentException("CHUNK frame before the SNAP message");
        }
        frame.payload().readBytes(sink.stream(), frame.payload().readableBytes());
    }

    private void complete(ChannelHandlerContext context) {
        if (sink == null) {
            throw new IllegalArgumentException("END frame before the SNAP message");
        }
        sink.complete();
        end();
        traffic.onSnapshotReceived(hello.from(), System.nanoTime() - startedNanos);
        context.writeAndFlush(PeerFrame.empty(context.alloc(), PeerFrame.Type.ACCEPTED));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        executor.execute(this::abandon);
        context.fireChannelInactive();
    }

    private void abandon() {
        if (!ended) {
            traffic.add(hello.from(), Count.SNAPSHOT_RECEIVE_FAILURES, 1);
        }
        end();
    }

    private void end() {
        ended = true;
        if (sink != null) {
            sink.close();
            sink = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, cause);
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
        LOG.warn(
                "snapshot stream failed: from={} cause=\"{}\"",
                handler.nameOf(hello.from()),
                cause.toString());
        context.close();
    }
}
