package org.pdtoolkit.member.peer;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Ends a connection on which nothing comes, and sees to it that something does while both sides
 * live. TCP alone would take a quarter of an hour to notice a machine that lost its power.
 *
 * <p>It counts bytes, not frames, so that a long frame on a slow line is no silence. First in its
 * pipeline: TLS would wait for the other side to say goodbye.
 *
 * <p>Thread: the connection's event loop.
 */
final class KeepAlive extends IdleStateHandler {
    /** Frames that may get lost or come late before the other side takes it for silence. */
    private static final int FRAMES_PER_SILENCE = 4;

    /** Nothing came for too long. */
    static final class SilenceException extends IOException {
        private static final long serialVersionUID = 1L;

        SilenceException(long millis) {
            super("nothing heard for " + millis + " ms");
        }
    }

    private final int silenceMillis;
    private boolean speaking;

    KeepAlive(int silenceMillis) {
        super(silenceMillis, silenceMillis / FRAMES_PER_SILENCE, 0, TimeUnit.MILLISECONDS);
        this.silenceMillis = silenceMillis;
    }

    /** From now on the other side hears something too, however little there is to say. */
    KeepAlive speak() {
        speaking = true;
        return this;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (event.state() == IdleState.READER_IDLE) {
            context.fireExceptionCaught(new SilenceException(silenceMillis));
            context.close();
        } else if (speaking) {
            say(context);
        }
    }

    /** Says now that this side lives. */
    static void say(ChannelHandlerContext context) {
        context.channel()
                .writeAndFlush(PeerFrame.empty(context.alloc(), PeerFrame.Type.ALIVE))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
}
