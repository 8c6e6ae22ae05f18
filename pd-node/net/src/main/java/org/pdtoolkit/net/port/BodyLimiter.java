package org.pdtoolkit.net.port;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Rejects an HTTP body that is too large, or for which the {@link RequestBudget} has no room. It
 * does so by passing a message with a failed decoder result to Netty's HTTP aggregator.
 *
 * <p>The rest of the body is read and discarded before the connection closes. Otherwise a client
 * that sends its whole body first would see a connection reset instead of the response. The same
 * applies after a request line or header that is too long or malformed.
 *
 * <p>Runs on the connection's event loop.
 */
final class BodyLimiter extends ChannelDuplexHandler {
    private static final int LINGER_SECONDS = 10;

    private final int bytesMax;
    private final HttpLimiter memory;
    private final RequestBudget.Buffer buffer;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private long received;
    private boolean refused;

    BodyLimiter(int bytesMax, RequestBudget budget, HttpLimiter memory) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.buffer = budget.buffer();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!refused && message instanceof HttpRequest head) {
            memory.inBody(true);
            checkHead(head);
            ctx.fireChannelRead(head);
            return;
        }
        if (!refused && message instanceof HttpContent content) {
            received += content.content().readableBytes();
            if (received <= bytesMax && buffer.resize(received)) {
                if (content instanceof LastHttpContent) {
                    // The body is complete. Release its reservation, because HttpConnection makes
                    // its own for complete requests.
                    buffer.release();
                    memory.inBody(false);
                }
                ctx.fireChannelRead(content);
                return;
            }
            HttpContent failed = new DefaultLastHttpContent();
            failed.setDecoderResult(
                    refuse(received > bytesMax ? tooLarge() : RequestRefusedException.busy()));
            ctx.fireChannelRead(failed);
        }
        if (message instanceof LastHttpContent) {
            drained.complete(null);
        }
        ReferenceCountUtil.release(message);
    }

    private void checkHead(HttpRequest head) {
        received = 0;
        if (head.decoderResult().isFailure()) {
            refused = true;
        } else if (HttpUtil.getContentLength(head, 0L) > bytesMax) {
            // Clear Expect and Content-Length. Otherwise Netty's aggregator would reject the
            // request itself, without an error message.
            HttpUtil.set100ContinueExpected(head, false);
            HttpUtil.setContentLength(head, 0);
            head.setDecoderResult(refuse(tooLarge()));
        }
    }

    private DecoderResult refuse(RequestRefusedException reason) {
        refused = true;
        buffer.release();
        return DecoderResult.failure(reason);
    }

    private RequestRefusedException tooLarge() {
        return RequestRefusedException.tooLarge(
                "the body exceeds the limit of "
                        + bytesMax
                        + " bytes. Split the request or raise -Xmx");
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (refused && !drained.isDone()) {
            ctx.read();
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            drained.complete(null);
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        buffer.release();
        drained.complete(null);
        ctx.fireChannelInactive();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (!refused) {
            ctx.close(promise);
            return;
        }
        if (ctx.channel() instanceof DuplexChannel socket
                && ctx.pipeline().get(SslHandler.class) == null) {
            // Ends the response for a client that reads until the end of the stream.
            socket.shutdownOutput();
        }
        Future<?> timeout =
                ctx.executor()
                        .schedule(() -> drained.complete(null), LINGER_SECONDS, TimeUnit.SECONDS);
        drained.thenRun(() -> {
            timeout.cancel(false);
            ctx.close(promise);
        });
    }
}
