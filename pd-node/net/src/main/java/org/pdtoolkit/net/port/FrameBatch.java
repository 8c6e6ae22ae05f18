package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.charset.StandardCharsets;

/**
 * Writes the HTTP/2 frames of small responses into one buffer per flush. Netty's encoder needs
 * several buffers, promises and queue entries for each frame, which costs more than a region
 * lookup.
 *
 * <p>A response is taken only if it could be sent at once; otherwise the caller uses the encoder.
 * The bytes are charged to the encoder's flow-control windows. This handler sits between the
 * encoder and the socket, and passes its buffer on before any other write, so frames keep their
 * order.
 *
 * <p>Confined to the connection's event loop.
 */
final class FrameBatch extends ChannelOutboundHandlerAdapter {
    /** Maximum size of a message, and the size at which the buffer is passed on. */
    static final int BYTES_MAX = 64 << 10;

    private static final int FIRST_BYTES = 1 << 10;

    /**
     * The size at which unary responses are sent without waiting for the end of the read. Otherwise
     * a burst of scans makes the channel unwritable, and the client waits until all are served.
     */
    private static final int FLUSH_BYTES = BYTES_MAX / 2;

    /** HPACK for the status 200 and gRPC's content type. It leaves the dynamic table alone. */
    private static final byte[] HEADERS = hpack("\210\017\020\020application/grpc");

    private static final byte[] TRAILERS = hpack("\000\013grpc-status\0010");

    private final Http2ConnectionHandler http2;
    private final Http2RemoteFlowController windows;
    private ChannelHandlerContext context;
    private ByteBuf batch;

    /**
     * Whether a response was written here, or left to the encoder, since the client's last ping.
     */
    private boolean responded;

    /** Whether gRPC may have counted a ping as excessive since the encoder last responded. */
    private boolean pingCounted;

    /** Whether the encoder may owe the client a change of the HPACK table size. */
    private boolean tableSizeOwed;

    FrameBatch(Http2ConnectionHandler http2) {
        this.http2 = http2;
        this.windows = http2.encoder().flowController();
    }

    private static byte[] hpack(String octets) {
        return octets.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /**
     * Returns whether gRPC should see a ping. It disconnects a client that pings often without
     * getting responses, and it knows only of the responses that the encoder wrote.
     */
    boolean countsPing() {
        boolean counts = !responded;
        pingCounted |= counts;
        responded = false;
        return counts;
    }

    void onHeaderTableSize() {
        tableSizeOwed = true;
    }

    /**
     * Writes a successful unary response and closes the stream's sending side.
     *
     * @param message the message with gRPC's prefix; it is neither consumed nor released
     * @return false if nothing was written, and the caller must use the encoder
     */
    boolean respond(Http2Stream stream, ByteBuf message) {
        if (tableSizeOwed) {
            tableSizeOwed = false;
            return false;
        }
        if (!reserve(stream, message.readableBytes())) {
            return false;
        }
        frame(HEADERS.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream);
        batch.writeBytes(HEADERS);
        data(stream, message);
        int last = Http2Flags.END_HEADERS | Http2Flags.END_STREAM;
        frame(TRAILERS.length, Http2FrameTypes.HEADERS, last, stream);
        batch.writeBytes(TRAILERS);
        http2.closeStreamLocal(stream, context.newSucceededFuture());
        if (batch != null && batch.readableBytes() >= FLUSH_BYTES) {
            flush(context);
        }
        return true;
    }

    /** Like {@link #respond}, for one message of a stream whose headers have been sent. */
    boolean send(Http2Stream stream, ByteBuf message) {
        boolean taken = reserve(stream, message.readableBytes());
        if (taken) {
            data(stream, message);
        }
        return taken;
    }

    private boolean reserve(Http2Stream stream, int size) {
        if (pingCounted) {
            pingCounted = false;
            responded = true;
            return false;
        }
        if (batch != null && batch.readableBytes() + size > BYTES_MAX) {
            passOn();
        }
        Http2Stream connection = http2.connection().connectionStream();
        if (size > BYTES_MAX
                || size > Math.min(windows.windowSize(stream), windows.windowSize(connection))
                || !stream.state().localSideOpen()
                || windows.hasFlowControlled(stream)
                || !context.channel().isWritable()) {
            return false;
        }
        try {
            windows.incrementWindowSize(stream, -size);
            windows.incrementWindowSize(connection, -size);
        } catch (Http2Exception e) {
            throw new IllegalStateException("a flow-control window overflowed as it shrank", e);
        }
        if (batch == null) {
            batch = context.alloc().ioBuffer(FIRST_BYTES + size);
        }
        responded = true;
        return true;
    }

    private void data(Http2Stream stream, ByteBuf message) {
        for (int at = message.readerIndex(); at < message.writerIndex(); ) {
            int size = Math.min(message.writerIndex() - at, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            frame(size, Http2FrameTypes.DATA, 0, stream);
            batch.writeBytes(message, at, size);
            at += size;
        }
    }

    private void frame(int length, byte type, int flags, Http2Stream stream) {
        batch.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(stream.id());
    }

    private void passOn() {
        if (batch != null) {
            ByteBuf frames = batch;
            batch = null;
            context.write(frames, context.voidPromise());
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        passOn();
        ctx.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        passOn();
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        flush(ctx);
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (batch != null) {
            batch.release();
            batch = null;
        }
    }
}
