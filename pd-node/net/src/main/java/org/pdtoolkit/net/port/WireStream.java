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
 * A stream of a gRPC call whose messages a service may take as they come off the wire. Unpacking a
 * message, running it through gRPC's layers and packing the answer costs several times as much as
 * giving out a timestamp.
 *
 * <p>gRPC begins and ends the call and delivers whatever the service leaves to it. The order stays:
 * a {@link Reader} is asked only while gRPC has nothing of this stream that it has not delivered.
 *
 * <p>Thread: the connection's network loop; {@link #later} and {@link #nextTurn} any.
 */
public final class WireStream {
    static final Attributes.Key<WireStreams> CONNECTION = Attributes.Key.create("wire-streams");

    private static final int PREFIX_BYTES = MessageBoundaries.PREFIX_BYTES;

    /** Larger messages go through gRPC, where the {@link RequestBudget} applies to them. */
    private static final int TAKEN_BYTES_MAX = 256 << 10;

    /**
     * The window of a stream whose messages are put aside. gRPC widens it up to 8 MiB, and what a
     * hundred stores have sent ahead would fill the heap.
     */
    static final int KEPT_BYTES_MAX = 32 << 10;

    /** Takes messages. */
    public interface Reader {
        /**
         * @param data holds the message; good for the length of this call
         * @param from where it begins
         * @param until where it ends
         * @return false to have gRPC deliver it, and all that come until the next {@link #read}
         */
        boolean take(ByteBuf data, int from, int until);
    }

    private final ChannelHandlerContext context;
    private final Http2ConnectionEncoder encoder;
    private final Http2Stream stream;
    private final ByteCount bytes;
    private final int sizeMax;
    private final Backlog backlog;
    private final ProbePacer probes;
    private Reader reader;

    /** Whether messages that come in parts are put together for the reader. */
    private boolean whole;

    /** The beginning of a message whose rest is still to come; null: none. */
    private ByteBuf begun;

    /** Bytes that the reader keeps of the messages of this frame. */
    private int kept;

    /** Bytes that were released before they were kept. */
    private int early;

    /** Messages that gRPC has got, the last one perhaps not whole. */
    private final MessageBoundaries passed = new MessageBoundaries();

    WireStream(
            ChannelHandlerContext context,
            Http2ConnectionEncoder encoder,
            Http2Stream stream,
            ByteCount bytes,
            int sizeMax,
            ProbePacer probes) {
        this.probes = probes;
        this.context = context;
        this.encoder = encoder;
        this.stream = stream;
        this.bytes = bytes;
        this.sizeMax = Math.min(sizeMax, TAKEN_BYTES_MAX);
        this.backlog = Backlog.of(context.executor());
    }

    /**
     * The stream of a call, if it came over the network. To be asked for while the call is being
     * started, on the thread that does it.
     */
    public static Optional<WireStream> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(CONNECTION)).map(WireStreams::starting);
    }

    /** Runs something on the network loop, behind the answers that gRPC has taken so far. */
    public void later(Runnable task) {
        context.executor().execute(task);
    }

    /** Runs something on the network loop when its turn has come; see {@link Backlog}. */
    public void nextTurn(Runnable task) {
        Backlog.add(context.executor(), task);
    }

    /**
     * Lets {@code taker} have the messages from here on, unless gRPC still has some.
     *
     * @param delivered messages that gRPC has delivered so far
     */
    public void read(long delivered, Reader taker) {
        if (passed.isAfter(delivered)) {
            reader = taker;
            whole = false;
        }
    }

    /**
     * Lets {@code taker} have all messages of a call that has just begun, however they are cut into
     * frames. It must take each; a compressed or large one, and all after it, go to gRPC.
     */
    public void readAll(Reader taker) {
        reader = taker;
        whole = true;
    }

    /**
     * To be called for a message that is taken but only put aside: until {@link #release} the
     * client may send so much less.
     */
    public void keep(int size) {
        kept += size;
    }

    /** What was kept is dealt with. Thread: the network loop. */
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
            throw new IllegalStateException("more released than kept", e);
        }
    }

    /** Answers the client's next bandwidth probe late; see {@link ProbePacer}. */
    public void delayProbe() {
        probes.delayNext();
    }

    /** Whether the client reads what it is sent. */
    public boolean isWritable() {
        return context.channel().isWritable() && encoder.flowController().isWritable(stream);
    }

    /** A buffer with room for the length of the answer, to be filled and sent. */
    public ByteBuf answer(int sizeMax) {
        return context.alloc().directBuffer(PREFIX_BYTES + sizeMax).writeZero(PREFIX_BYTES);
    }

    /**
     * Sends an answer at the end of this turn of the loop.
     *
     * @param message of {@link #answer}; belongs to this stream from now on
     */
    public void send(ByteBuf message) {
        int size = message.readableBytes() - PREFIX_BYTES;
        message.setInt(message.readerIndex() + 1, size);
        bytes.sent().accept(size);
        backlog.giveWay();

        encoder.writeData(context, stream.id(), message, 0, false, context.newPromise());
    }

    /**
     * Gives the reader what it wants of {@code data} and moves on behind that.
     *
     * @return bytes that are dealt with
     */
    int take(ByteBuf data) throws Http2Exception {
        if (reader == null) {
            return 0;
        }
        int size = data.readableBytes();
        ByteBuf source = data;
        if (begun != null) {
            source = begun.discardReadBytes().writeBytes(data);
            begun = null;
        }
        while (reader != null && source.isReadable() && takeOne(source)) {
            // The next one.
        }
        if (reader != null && source.isReadable()) {
            begun = source == data ? Unpooled.buffer(size).writeBytes(data) : source;
        } else if (source != data) {
            leaveToGrpc(data, source.readableBytes());
        }
        int dealtWith = size - data.readableBytes() - kept;
        kept = 0;
        // The beginning of a message that is kept came earlier, and the client was let go on.
        early += Math.max(0, -dealtWith);
        return Math.max(0, dealtWith);
    }

    /** False when gRPC is to go on, or the rest of the message is still to come. */
    private boolean takeOne(ByteBuf data) throws Http2Exception {
        int from = data.readerIndex() + PREFIX_BYTES;
        int size = plainSize(data);
        if (size >= 0 && reader.take(data, from, from + size)) {
            bytes.received().accept(size);
            data.readerIndex(from + size);
            return true;
        }
        if (!whole || isForGrpc(data)) {
            reader = null;
        }
        return false;
    }

    /** Whether a message that could not be taken is compressed or large. */
    private boolean isForGrpc(ByteBuf data) {
        int at = data.readerIndex();
        return data.getByte(at) != 0
                || data.readableBytes() >= PREFIX_BYTES
                        && Integer.compareUnsigned(data.getInt(at + 1), sizeMax) > 0;
    }

    private void leaveToGrpc(ByteBuf frame, int size) throws Http2Exception {
        if (size > frame.writerIndex()) {
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.CANCEL, "a message too large, or compressed");
        }
        frame.readerIndex(frame.writerIndex() - size);
    }

    /** Size of the message that comes next; negative if it is not whole, or compressed. */
    private static int plainSize(ByteBuf data) {
        int at = data.readerIndex();
        if (data.readableBytes() < PREFIX_BYTES || data.getByte(at) != 0) {
            return -1;
        }
        int size = data.getInt(at + 1);
        return size <= data.readableBytes() - PREFIX_BYTES ? size : -1;
    }

    /** Notes what gRPC gets, to know where messages begin. */
    void pass(ByteBuf data) {
        passed.advance(data);
    }
}
