package org.pdtoolkit.net.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP/1.1 connection if the client takes too long to start a request, finish it, or read
 * the response.
 *
 * <p>Precedes the HTTP decoder in the pipeline so that it sees the first byte of a request. Runs on
 * the connection's event loop.
 */
final class HttpDeadlines extends ChannelInboundHandlerAdapter {
    private final long requestMillis;
    private final long idleMillis;
    private ChannelHandlerContext ctx;
    private Future<?> timer;
    private boolean arriving;

    HttpDeadlines(Duration request, Duration idle) {
        this.requestMillis = request.toMillis();
        this.idleMillis = idle.toMillis();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        ctx = added;
        idle();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!arriving) {
            arriving = true;
            closeIn(requestMillis);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stop();
        context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stop();
    }

    /** Stops the timer when a request is complete. Handlers have no timeout. */
    void requestArrived() {
        stop();
        // Treat a request as still arriving until idle() is called, so that the bytes of a
        // pipelined request do not start the request timeout.
        arriving = true;
    }

    /** Starts the write timeout for a response or a chunk of it. */
    void writeStarted() {
        closeIn(idleMillis);
    }

    /** Stops the timer while waiting for the next chunk of a streamed response. */
    void awaitingChunk() {
        stop();
    }

    /** Starts the idle timeout after a response is written. */
    void idle() {
        arriving = false;
        closeIn(idleMillis);
    }

    private void closeIn(long millis) {
        stop();
        timer = ctx.executor().schedule(() -> ctx.close(), millis, TimeUnit.MILLISECONDS);
    }

    private void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
