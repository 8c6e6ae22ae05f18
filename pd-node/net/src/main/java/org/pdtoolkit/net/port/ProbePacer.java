package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.TimeUnit;

/**
 * Answers the bandwidth probes of a Go client late, when a service asks for that. The client sends
 * a ping after every answer unless one is under way, so each timestamp would cost both sides a
 * second exchange of packets. Keepalive pings carry other bytes and are answered at once.
 *
 * <p>Netty writes the acknowledgement first and tells of the ping right after. Until then it could
 * be a piece of a message with the same bytes, which has to keep its place.
 *
 * <p>Source: {@code bdpEstimator} in grpc-go's {@code internal/transport}.
 *
 * <p>Thread: the connection's network loop.
 */
final class ProbePacer extends ChannelOutboundHandlerAdapter {
    static final int DELAY_MILLIS = 50;

    /** The frame that acknowledges a probe. */
    private static final ByteBuf ACK =
            Unpooled.wrappedBuffer(
                    ByteBufUtil.decodeHexDump("000008060100000000" + "02041010090e0707"));

    private record Write(Object message, ChannelPromise promise) {}

    private ChannelHandlerContext context;

    private boolean delaying;

    /** What looks like an acknowledgement and was written last; null: nothing. */
    private Write held;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    void delayNext() {
        delaying = true;
    }

    void onPing() {
        Write ack = held;
        if (ack != null) {
            held = null;
            delaying = false;
            context.executor()
                    .schedule(
                            () -> context.writeAndFlush(ack.message(), ack.promise()),
                            DELAY_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        passOn();
        if (delaying && ACK.equals(message)) {
            held = new Write(message, promise);
        } else {
            ctx.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        passOn();
        ctx.flush();
    }

    private void passOn() {
        Write data = held;
        if (data != null) {
            held = null;
            context.write(data.message(), data.promise());
        }
    }
}
