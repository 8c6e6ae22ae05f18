package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Intercepts the HTTP/2 frames of one connection before gRPC and routes them to each {@link
 * WireStream}.
 *
 * <p>Runs on the connection's event loop.
 */
final class WireStreams extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler grpc;
    private final FrameBatch frames;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;

    private final ByteCount bytes;
    private final int sizeMax;

    /** The stream whose HEADERS frame gRPC is processing. gRPC starts the call during that time. */
    private Http2Stream starting;

    private ChannelHandlerContext context;

    private WireStreams(
            Http2ConnectionHandler grpc, FrameBatch frames, ByteCount bytes, int sizeMax) {
        super(grpc.decoder().frameListener());
        this.grpc = grpc;
        this.frames = frames;
        this.connection = grpc.connection();
        this.key = connection.newKey();
        this.bytes = bytes;
        this.sizeMax = sizeMax;
    }

    /**
     * Installs a new instance in front of gRPC's frame listener.
     *
     * @param sizeMax gRPC's maximum message size
     */
    static WireStreams install(
            Http2ConnectionHandler grpc, FrameBatch frames, ByteCount bytes, int sizeMax) {
        WireStreams streams = new WireStreams(grpc, frames, bytes, sizeMax);
        grpc.decoder().frameListener(streams);
        return streams;
    }

    /**
     * Creates the stream for the call that is being started; returns null if there is no such call.
     */
    WireStream starting() {
        if (starting == null || !context.executor().inEventLoop()) {
            return null;
        }
        WireStream stream =
                new WireStream(context, grpc.encoder(), frames, starting, bytes, sizeMax);
        starting.setProperty(key, stream);
        return stream;
    }

    /** Returns the stream that {@link #starting} created for the call being started, or null. */
    WireStream started() {
        return starting == null ? null : starting.getProperty(key);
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
        context = ctx;
        starting = connection.stream(streamId);
        try {
            super.onHeadersRead(
                    ctx,
                    streamId,
                    headers,
                    streamDependency,
                    weight,
                    exclusive,
                    padding,
                    endStream);
        } finally {
            starting = null;
        }
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        WireStream wire = stream == null ? null : stream.getProperty(key);
        if (wire == null) {
            return super.onDataRead(ctx, streamId, data, padding, endOfStream);
        }
        int taken = wire.take(data);
        if (!data.isReadable() && !endOfStream) {
            return taken + padding;
        }
        wire.pass(data);
        return taken + super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }
}
