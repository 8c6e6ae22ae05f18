package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2LifecycleManager;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Closes a stream as soon as its RST_STREAM is written, so that no frame follows it (RFC 9113,
 * section 5.1). Netty closes the stream only when the reset has reached the socket. Until then it
 * would keep the stream's queued frames, accept more, and send them after the reset.
 *
 * <p>Runs on the connection's event loop.
 */
final class CloseOnReset implements Http2LifecycleManager {
    private final Http2ConnectionHandler http2;

    private CloseOnReset(Http2ConnectionHandler http2) {
        this.http2 = http2;
    }

    /** The handler must be in the pipeline, because it registers itself when it is added. */
    static void install(Http2ConnectionHandler http2) {
        http2.encoder().lifecycleManager(new CloseOnReset(http2));
    }

    @Override
    public ChannelFuture resetStream(
            ChannelHandlerContext ctx, int streamId, long errorCode, ChannelPromise promise) {
        Http2Stream stream = http2.connection().stream(streamId);
        if (stream != null && stream.state() == Http2Stream.State.CLOSED) {
            // Netty would answer the client's reset with one of its own, if frames were queued.
            return promise.unvoid().setSuccess();
        }
        ChannelFuture written = http2.resetStream(ctx, streamId, errorCode, promise);
        if (stream != null) {
            stream.close();
        }
        return written;
    }

    @Override
    public void closeStreamLocal(Http2Stream stream, ChannelFuture future) {
        http2.closeStreamLocal(stream, future);
    }

    @Override
    public void closeStreamRemote(Http2Stream stream, ChannelFuture future) {
        http2.closeStreamRemote(stream, future);
    }

    @Override
    public void closeStream(Http2Stream stream, ChannelFuture future) {
        http2.closeStream(stream, future);
    }

    @Override
    public ChannelFuture goAway(
            ChannelHandlerContext ctx,
            int lastStreamId,
            long errorCode,
            ByteBuf debugData,
            ChannelPromise promise) {
        return http2.goAway(ctx, lastStreamId, errorCode, debugData, promise);
    }

    @Override
    public void onError(ChannelHandlerContext ctx, boolean outbound, Throwable cause) {
        http2.onError(ctx, outbound, cause);
    }
}
