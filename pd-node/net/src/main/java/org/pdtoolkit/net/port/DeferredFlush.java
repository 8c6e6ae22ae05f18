package org.pdtoolkit.net.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.util.concurrent.RejectedExecutionException;

/**
 * Moves the flushes of an HTTP/2 connection into a task of their own, and merges those that are
 * requested before the task runs.
 *
 * <p>Netty writes a frame in several pieces. A flush runs write listeners and writability events,
 * which write further frames, so it must not happen between two pieces. Netty's {@code
 * FlushConsolidationHandler} does flush there, when a piece makes the channel unwritable.
 *
 * <p>Confined to the connection's event loop.
 */
final class DeferredFlush extends ChannelOutboundHandlerAdapter {
    private final Runnable task = this::flushNow;
    private ChannelHandlerContext context;
    private boolean queued;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (queued) {
            return;
        }
        queued = true;
        try {
            ctx.executor().execute(task);
        } catch (RejectedExecutionException portClosed) {
            // The loop is closing its connections, and FrameBatch flushes before a close.
        }
    }

    private void flushNow() {
        queued = false;
        context.flush();
    }
}
