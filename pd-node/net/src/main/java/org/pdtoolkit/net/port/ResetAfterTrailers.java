package org.pdtoolkit.net.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Sends RST_STREAM with NO_ERROR after the trailers of a stream whose client has not closed its
 * side, as gRPC for Go does (RFC 9113, section 8.1). Without the reset, TiKV's Rust client keeps
 * writing requests into the ended stream and waits forever.
 *
 * <p>Runs on the connection's event loop.
 */
final class ResetAfterTrailers extends Http2ConnectionAdapter {
    private final Http2ConnectionHandler grpc;

    ResetAfterTrailers(Http2ConnectionHandler grpc) {
        this.grpc = grpc;
    }

    /** Called once the trailers have passed flow control, so the reset overtakes no response. */
    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            ChannelHandlerContext context = grpc.encoder().flowController().channelHandlerContext();
            // Use a new task, because the encoder is still writing this stream.
            context.executor().execute(() -> reset(context, stream));
        }
    }

    private void reset(ChannelHandlerContext context, Http2Stream stream) {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            grpc.encoder()
                    .writeRstStream(
                            context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
            context.flush();
        }
    }
}
