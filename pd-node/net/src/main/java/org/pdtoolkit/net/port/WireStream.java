package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Optional;

/**
 * Gives a service direct access to the HTTP/2 stream of a gRPC call. This exists because gRPC's
 * decoding, dispatching and encoding cost several times as much as allocating a timestamp.
 *
 * <p>gRPC still starts and ends the call, and delivers the messages that the service declines.
 * Order is preserved: a {@link Reader} receives messages only while gRPC has no undelivered message
 * of this stream.
 *
 * <p>Confined to the connection's event loop, except for {@link #later} and {@link #nextTurn}.
 */
public final class WireStream {
    static final Attributes.Key<WireStreams> CONNECTION = Attributes.Key.create("wire-streams");

    private static final int PREFIX_BYTES = MessageBoundaries.PREFIX_BYTES;

    /**
     * Maximum size of a message that is passed directly to a {@link Reader}. Larger messages go
     * through gRPC, where the {@link RequestBudget} applies to them.
     */
    private static final int TAKEN_BYTES_MAX = 256 << 10;

    /**
     * Cap on the HTTP/2 flow-control window of a stream whose reader queues its messages. gRPC
     * would otherwise grow the window to 8 MiB, and the queued messages of a hundred stores would
     * fill the heap.
     */
    static final int KEPT_BYTES_MAX = 32 << 10;

    /** Consumes messages directly from the stream. */
    public interface Reader {
        /**
         * Offers one message to the reader.
         *
         * @param data contains the message; valid only during this call
         * @param from start index of the message
         * @param until end index of the message, exclusive
         * @return false to have gRPC deliver this message and all later ones until the next {@link
         *     #read}
         */
        boolean take(ByteBuf data, int from, int until);
    }

    private final ChannelHandlerContext context;
    private final Http2ConnectionEncoder encoder;
    private final FrameBatch frames;
    private final Http2Stream stream;
    private final ByteCount bytes;
    private final int sizeMax;
    private final LowPriorityQueue backlog;

    /** The reusable buffer of {@link #newResponseBuffer}; null before the first response. */
    private ByteBuf response;

    private Reader reader;
    private boolean urgent;

    /** Whether messages that span frames are reassembled for the reader. */
    private boolean reassemble;

    /** The start of an incomplete message, or null. */
    private ByteBuf partialMessage;

    /**
     * The total size of the messages that the reader has queued for later processing (see {@link
     * #retain}) while handling the current HTTP/2 frame.
     */
    private int kept;

    /**
     * The number of bytes that were returned to the HTTP/2 flow-control window before the reader
     * queued their message. {@link #release} must not return these bytes a second time.
     */
    private int early;

    /** Tracks the messages passed to gRPC. The last one may be incomplete. */
    private final MessageBoundaries passed = new MessageBoundaries();

    WireStream(
            ChannelHandlerContext context,
            Http2ConnectionEncoder encoder,
            FrameBatch frames,
            Http2Stream stream,
            ByteCount bytes,
            int sizeMax) {
        this.context = context;
        this.encoder = encoder;
        this.frames = frames;
        this.stream = stream;
        this.bytes = bytes;
        this.sizeMax = Math.min(sizeMax, TAKEN_BYTES_MAX);
        this.backlog = LowPriorityQueue.of(context.executor());
    }

    /**
     * Returns the stream of a call, or empty for an in-process call. Must be called while the call
     * is being started, on the same thread.
     */
    public static Optional<WireStream> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(CONNECTION)).map(WireStreams::starting);
    }

    /** Runs a task on the event loop, after the responses already submitted to gRPC. */
    public void later(Runnable task) {
        context.executor().execute(task);
    }

    /** Queues a low-priority task for the event loop; see {@link LowPriorityQueue}. */
    public void nextTurn(Runnable task) {
        LowPriorityQueue.add(context.executor(), task);
    }

    /**
     * Marks this stream as latency-sensitive: each response that it sends throttles the
     * low-priority tasks of the event loop (see {@link LowPriorityQueue}).
     */
    public void prioritize() {
        urgent = true;
    }

    /**
     * Passes subsequent messages to {@code taker}, unless gRPC still has undelivered messages.
     *
     * @param delivered number of messages that gRPC has delivered so far
     */
    public void read(long delivered, Reader taker) {
        if (passed.isAfter(delivered)) {
            reader = taker;
            reassemble = false;
        }
    }

    /**
     * Passes all messages of a new call to {@code taker}, reassembling those that span frames. The
     * reader must accept every message. A compressed or large message, and all later ones, go to
     * gRPC.
     */
    public void readAll(Reader taker) {
        reader = taker;
        reassemble = true;
    }

    /**
     * Records that the reader has queued a message of this size for later processing. Its bytes
     * count against the client's flow-control window until {@link #release} is called.
     */
    public void retain(int size) {
        kept += size;
    }

    /**
     * Returns the bytes of processed messages to the flow-control window. Must run on the event
     * loop.
     */
    public void release(int size) {
        int before = Math.min(early, size);
        early -= before;
        Http2LocalFlowController window = encoder.connection().local().flowController();
        try {
            int excess = window.initialWindowSize(stream) - KEPT_BYTES_MAX;
            if (excess > 0) {
                window.incrementWindowSize(stream, -excess);
            }
            if (window.consumeBytes(stream, size - before)) {
                context.flush();
            }
        } catch (Http2Exception e) {
            throw new IllegalStateException(
                    "cannot return bytes to the flow-control window: released more bytes"
                            + " than were queued",
                    e);
        }
    }

    /** Returns whether the connection and the stream's flow-control window can accept more data. */
    public boolean isWritable() {
        return context.channel().isWritable() && encoder.flowController().isWritable(stream);
    }

    /** Returns an empty response buffer with space reserved for gRPC's length prefix. */
    public ByteBuf newResponseBuffer(int sizeMax) {
        if (response == null) {
            response = Unpooled.buffer(PREFIX_BYTES + sizeMax);
        }
        return response.clear().writeZero(PREFIX_BYTES);
    }

    /**
     * Writes a response, which is flushed at the end of this event loop iteration.
     *
     * @param message the buffer from {@link #newResponseBuffer}
     */
    public void send(ByteBuf message) {
        int size = message.readableBytes() - PREFIX_BYTES;
        message.setInt(message.readerIndex() + 1, size);
        bytes.sent().accept(size);
        if (urgent) {
            backlog.throttle();
        }
        if (!frames.send(stream, message)) {
            encoder.writeData(context, stream.id(), message.copy(), 0, false, context.newPromise());
        }
    }

    /**
     * Offers the messages in {@code data} to the reader and skips those that it consumes.
     *
     * @return the number of bytes to return to the flow-control window
     */
    int take(ByteBuf data) throws Http2Exception {
        if (reader == null) {
            return 0;
        }
        int size = data.readableBytes();
        ByteBuf source = data;
        if (partialMessage != null) {
            source = partialMessage.discardReadBytes().writeBytes(data);
            partialMessage = null;
        }
        while (reader != null && source.isReadable() && takeOne(source)) {
            // The body is empty: each takeOne call in the condition consumes one message.
        }
        if (reader != null && source.isReadable()) {
            partialMessage = source == data ? Unpooled.buffer(size).writeBytes(data) : source;
        } else if (source != data) {
            leaveToGrpc(data, source.readableBytes());
        }
        int dealtWith = size - data.readableBytes() - kept;
        kept = 0;
        // dealtWith is negative if a queued message began in an earlier frame. The bytes from that
        // frame were already returned to the flow-control window, so record them to avoid returning
        // them twice.
        early += Math.max(0, -dealtWith);
        return Math.max(0, dealtWith);
    }

    /**
     * Offers the next message to the reader. Returns false if the message is incomplete or must go
     * to gRPC.
     */
    private boolean takeOne(ByteBuf data) throws Http2Exception {
        int from = data.readerIndex() + PREFIX_BYTES;
        int size = plainSize(data);
        if (size >= 0 && reader.take(data, from, from + size)) {
            bytes.received().accept(size);
            data.readerIndex(from + size);
            return true;
        }
        if (!reassemble || isForGrpc(data)) {
            reader = null;
        }
        return false;
    }

    /** Returns whether the next message is compressed or too large for the reader. */
    private boolean isForGrpc(ByteBuf data) {
        int at = data.readerIndex();
        return data.getByte(at) != 0
                || data.readableBytes() >= PREFIX_BYTES
                        && Integer.compareUnsigned(data.getInt(at + 1), sizeMax) > 0;
    }

    private void leaveToGrpc(ByteBuf frame, int size) throws Http2Exception {
        if (size > frame.writerIndex()) {
            throw Http2Exception.streamError(
                    stream.id(),
                    Http2Error.CANCEL,
                    "this stream does not accept compressed or oversized messages");
        }
        frame.readerIndex(frame.writerIndex() - size);
    }

    /**
     * Returns the size of the next message, or a negative number if it is incomplete or compressed.
     */
    private static int plainSize(ByteBuf data) {
        int at = data.readerIndex();
        if (data.readableBytes() < PREFIX_BYTES || data.getByte(at) != 0) {
            return -1;
        }
        int size = data.getInt(at + 1);
        return size <= data.readableBytes() - PREFIX_BYTES ? size : -1;
    }

    /** Records the bytes passed to gRPC, to track message boundaries. */
    void pass(ByteBuf data) {
        passed.advance(data);
    }
}
