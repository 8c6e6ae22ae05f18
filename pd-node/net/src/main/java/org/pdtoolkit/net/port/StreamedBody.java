package org.pdtoolkit.net.port;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Flow;

/**
 * Writes a chunked response body with backpressure: requests the next chunk only when the
 * connection is writable.
 *
 * <p>Runs on the connection's event loop; the publisher may call from any thread.
 */
final class StreamedBody implements Flow.Subscriber<List<ByteBuffer>> {
    private final ChannelHandlerContext ctx;
    private final HttpDeadlines deadlines;
    private final Runnable ended;
    private Flow.Subscription subscription;
    private boolean asked;
    private boolean cancelled;

    /** Number of chunks written but not yet flushed to the socket. */
    private int unflushed;

    /**
     * Creates a writer that calls {@code ended} on the event loop once the whole body is written.
     */
    StreamedBody(ChannelHandlerContext ctx, HttpDeadlines deadlines, Runnable ended) {
        this.ctx = ctx;
        this.deadlines = deadlines;
        this.ended = ended;
    }

    @Override
    public void onSubscribe(Flow.Subscription made) {
        onLoop(
                () -> {
                    subscription = made;
                    if (cancelled) {
                        made.cancel();
                    } else {
                        requestNextChunk();
                    }
                });
    }

    @Override
    public void onNext(List<ByteBuffer> piece) {
        onLoop(
                () -> {
                    asked = false;
                    if (cancelled) {
                        return;
                    }
                    unflushed++;
                    deadlines.writeStarted();
                    ctx.writeAndFlush(
                                    new DefaultHttpContent(
                                            Unpooled.wrappedBuffer(
                                                    piece.toArray(ByteBuffer[]::new))))
                            .addListener(written -> onFlushed());
                    requestNextChunk();
                });
    }

    private void onFlushed() {
        unflushed--;
        if (unflushed == 0 && !cancelled) {
            deadlines.awaitingChunk();
        }
        requestNextChunk();
    }

    /** Requests a chunk if the connection is writable and no request is outstanding. */
    void requestNextChunk() {
        if (subscription != null && !asked && !cancelled && ctx.channel().isWritable()) {
            asked = true;
            subscription.request(1);
        }
    }

    @Override
    public void onError(Throwable failure) {
        onLoop(
                () -> {
                    cancelled = true;
                    ctx.close();
                });
    }

    @Override
    public void onComplete() {
        onLoop(
                () -> {
                    if (!cancelled) {
                        cancelled = true;
                        deadlines.writeStarted();
                        ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                                .addListener(written -> ended.run());
                    }
                });
    }

    /** Cancels the subscription and closes the connection after the client has disconnected. */
    void cancel() {
        if (cancelled) {
            return;
        }
        cancelled = true;
        if (subscription != null) {
            subscription.cancel();
        }
        ctx.close();
    }

    private void onLoop(Runnable task) {
        if (ctx.executor().inEventLoop()) {
            task.run();
        } else {
            ctx.executor().execute(task);
        }
    }
}
