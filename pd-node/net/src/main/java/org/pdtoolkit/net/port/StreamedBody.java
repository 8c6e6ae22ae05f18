package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes a response body, or the messages of a WebSocket, with backpressure: requests the next
 * chunk only when the connection is writable.
 *
 * <p>Runs on the connection's event loop; the publisher may call from any thread.
 */
final class StreamedBody implements Flow.Subscriber<List<ByteBuffer>> {
    private final ChannelHandlerContext ctx;
    private final HttpDeadlines deadlines;
    private final Function<ByteBuf, Object> framing;
    private final Supplier<Object> last;
    private final Runnable ended;
    private Flow.Subscription subscription;
    private boolean asked;
    private boolean cancelled;

    /** Number of chunks written but not yet flushed to the socket. */
    private int unflushed;

    /**
     * Creates a writer that calls {@code ended} on the event loop once the whole body is written.
     *
     * @param framing wraps a chunk into the message to write
     * @param last supplies the message that follows the last chunk
     */
    StreamedBody(
            ChannelHandlerContext ctx,
            HttpDeadlines deadlines,
            Function<ByteBuf, Object> framing,
            Supplier<Object> last,
            Runnable ended) {
        this.framing = framing;
        this.last = last;
        this.ctx = ctx;
        this.deadlines = deadlines;
        this.ended = ended;
    }

    @Override
    public void onSubscribe(Flow.Subscription made) {
        onLoop(() -> {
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
        onLoop(() -> {
            asked = false;
            if (cancelled) {
                return;
            }
            unflushed++;
            deadlines.writeStarted();
            ctx.writeAndFlush(
                            framing.apply(Unpooled.wrappedBuffer(piece.toArray(ByteBuffer[]::new))))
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
        onLoop(() -> {
            cancelled = true;
            ctx.close();
        });
    }

    @Override
    public void onComplete() {
        onLoop(() -> {
            if (!cancelled) {
                cancelled = true;
                deadlines.writeStarted();
                ctx.writeAndFlush(last.get()).addListener(written -> ended.run());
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
