package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import org.pdtoolkit.net.port.DirectMethods.Request;

/**
 * Intercepts the HTTP/2 frames of one connection and starts its {@link DirectCall}s. The headers of
 * a suitable call are held back until its next frame. If that frame ends the request and contains
 * exactly one small, uncompressed message, gRPC never sees the call. Otherwise it gets both frames.
 *
 * <p>Runs on the connection's event loop.
 */
final class DirectCalls extends Http2FrameListenerDecorator {
    private static final int PREFIX_BYTES = MessageBoundaries.PREFIX_BYTES;

    private final Http2ConnectionHandler grpc;
    private final Http2Connection connection;
    private final DirectMethods methods;
    private final FrameBatch frames;
    private final Attributes attributes;
    private final int sizeMax;

    /** Holds a stream's {@link Request}, and then its {@link DirectCall}. */
    private final Http2Connection.PropertyKey key;

    /** The id of the latest stream. A HEADERS frame of an earlier stream starts no call. */
    private int latestStream;

    private DirectCalls(
            Http2ConnectionHandler grpc,
            ConnectionSetup setup,
            FrameBatch frames,
            Attributes attributes) {
        super(grpc.decoder().frameListener());
        this.grpc = grpc;
        this.connection = grpc.connection();
        this.methods = setup.direct();
        this.frames = frames;
        this.attributes = attributes;
        this.sizeMax = Math.min(setup.limits().messageBytesMax(), RequestBudget.SMALL_BYTES);
        this.key = connection.newKey();
        connection.addListener(
                new Http2ConnectionAdapter() {
                    @Override
                    public void onStreamClosed(Http2Stream stream) {
                        if (stream.getProperty(key) instanceof DirectCall<?, ?> call) {
                            call.onStreamClosed();
                        }
                    }
                });
    }

    /** Installs a new instance in front of the connection's frame listener. */
    static void install(
            Http2ConnectionHandler grpc,
            ConnectionSetup setup,
            FrameBatch frames,
            Attributes attributes) {
        grpc.decoder().frameListener(new DirectCalls(grpc, setup, frames, attributes));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        Request request = streamId > latestStream && !endStream ? methods.match(headers) : null;
        latestStream = Math.max(latestStream, streamId);
        if (request != null) {
            stream.setProperty(key, request);
            return;
        }
        if (stream != null && stream.getProperty(key) instanceof Request held) {
            leaveToGrpc(ctx, stream, held);
        }
        super.onHeadersRead(
                ctx, streamId, headers, streamDependency, weight, exclusive, padding, endStream);
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        if (stream != null && stream.getProperty(key) instanceof Request request) {
            int size = data.readableBytes();
            if (endOfStream && isOneSmallMessage(data)) {
                start(ctx, stream, request, data);
                return size + padding;
            }
            leaveToGrpc(ctx, stream, request);
        }
        return super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }

    private boolean isOneSmallMessage(ByteBuf data) {
        int size = data.readableBytes() - PREFIX_BYTES;
        return size >= 0
                && size <= sizeMax
                && data.getByte(data.readerIndex()) == 0
                && data.getInt(data.readerIndex() + 1) == size;
    }

    private void start(
            ChannelHandlerContext ctx, Http2Stream stream, Request request, ByteBuf data) {
        byte[] message = new byte[data.readableBytes() - PREFIX_BYTES];
        data.getBytes(data.readerIndex() + PREFIX_BYTES, message);
        DirectCall<?, ?> call =
                new DirectCall<>(
                        new DirectCall.Transport(ctx, grpc.encoder(), frames, attributes),
                        stream,
                        request.method(),
                        methods.newTracers(request));
        stream.setProperty(key, call);
        call.start(request.metadata(), message);
    }

    private void leaveToGrpc(ChannelHandlerContext ctx, Http2Stream stream, Request request)
            throws Http2Exception {
        stream.removeProperty(key);
        short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
        super.onHeadersRead(ctx, stream.id(), request.headers(), 0, weight, false, 0, false);
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
        // The decoder has already acknowledged the ping.
        if (frames.countsPing()) {
            super.onPingRead(ctx, data);
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
            throws Http2Exception {
        if (settings.headerTableSize() != null) {
            frames.onHeaderTableSize();
        }
        super.onSettingsRead(ctx, settings);
    }
}
