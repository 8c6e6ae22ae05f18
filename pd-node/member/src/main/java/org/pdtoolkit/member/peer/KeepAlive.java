package org.pdtoolkit.member.peer;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection that receives nothing, and sends keep-alive frames while it is idle. TCP
 * alone takes about 15 minutes to detect a machine that lost power.
 *
 * <p>Watches bytes instead of frames, so that a large frame on a slow link does not time out. Must
 * be first in the pipeline, because closing through TLS would wait for the peer.
 *
 * <p>Runs only on the connection's event loop.
 */
final class KeepAlive extends IdleStateHandler {
    /**
     * The number of keep-alive frames sent per read timeout. Several are sent, so that a few late
     * frames do not close the connection.
     */
    private static final int FRAMES_PER_SILENCE = 4;

    /** Signals that nothing was received within the timeout. */
    static final class IdleTimeoutException extends IOException {
        private static final long serialVersionUID = 1L;

        IdleTimeoutException(long millis) {
            super("nothing received for " + millis + " ms");
        }
    }

    private final int silenceMillis;
    private boolean speaking;

    KeepAlive(int silenceMillis) {
        super(silenceMillis, silenceMillis / FRAMES_PER_SILENCE, 0, TimeUnit.MILLISECONDS);
        this.silenceMillis = silenceMillis;
    }

    /** Enables sending keep-alive frames while the connection is idle. */
    KeepAlive enablePings() {
        speaking = true;
        return this;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (event.state() == IdleState.READER_IDLE) {
            context.fireExceptionCaught(new IdleTimeoutException(silenceMillis));
            context.close();
        } else if (speaking) {
            ping(context);
        }
    }

    /** Sends a keep-alive frame now. */
    static void ping(ChannelHandlerContext context) {
        context.channel()
                .writeAndFlush(PeerFrame.empty(context.alloc(), PeerFrame.Type.ALIVE))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
}
