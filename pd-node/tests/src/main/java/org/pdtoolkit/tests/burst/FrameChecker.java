package org.pdtoolkit.tests.burst;

import static org.pdtoolkit.tests.burst.ProtocolViolation.require;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Checks the frames of a server against RFC 9113, whose sections the messages name. It is stricter
 * than real clients, which ignore frames on a closed stream. Only HPACK is left to Netty.
 *
 * <p>Not thread-safe.
 */
final class FrameChecker {
    private static final int RECENT_FRAMES = 8;

    /** Receives the frames that have passed the checks. */
    interface Listener {
        void onHeaders(int stream, Http2Headers headers, boolean last);

        /** {@code charged} is the size for flow control, which includes padding. */
        void onData(int stream, ByteBuf data, int charged);

        /** Any frame but DATA, HEADERS and CONTINUATION. */
        void onControl(Frame frame);
    }

    /** The client's settings that limit the server. */
    record Settings(int initialWindow, int headerTableSize, int frameBytesMax) {
        static final Settings INITIAL = new Settings(65_535, 4_096, 16_384);
    }

    private static final class Stream {
        /** The updates that the client has sent, minus the bytes that it has received. */
        private long credit;

        private boolean headersSeen;
        private boolean ended;
        private boolean reset;
    }

    private final Listener listener;
    private final DefaultHttp2HeadersDecoder hpack = new DefaultHttp2HeadersDecoder(true, true);
    private final Map<Integer, Stream> streams = new HashMap<>();
    private final Queue<Settings> unacknowledged = new ArrayDeque<>();
    private final Queue<Long> pings = new ArrayDeque<>();
    private final Queue<Long> recent = new ArrayDeque<>();
    private final ByteBuf block = Unpooled.buffer();
    private Settings settings = Settings.INITIAL;
    private long connectionWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long frames;

    /** The HEADERS frame whose block is incomplete, or null. */
    private Frame continued;

    FrameChecker(Listener listener) {
        this.listener = listener;
    }

    void sentHeaders(int stream) {
        streams.put(stream, new Stream());
    }

    void sentSettings(Settings next) {
        unacknowledged.add(next);
    }

    void sentPing(long data) {
        pings.add(data);
    }

    void sentWindowUpdate(int stream, int increment) {
        if (stream == 0) {
            connectionWindow += increment;
        } else {
            streams.get(stream).credit += increment;
        }
    }

    /** Returns whether the server has acknowledged every PING and SETTINGS frame. */
    boolean isAcknowledged() {
        return pings.isEmpty() && unacknowledged.isEmpty();
    }

    long frames() {
        return frames;
    }

    /** Consumes and checks the complete frames in {@code in}. */
    void receive(ByteBuf in) {
        try {
            while (in.readableBytes() >= Frame.HEADER_BYTES) {
                int length = in.getUnsignedMedium(in.readerIndex());
                require(length <= frameBytesMax(), "4.2: a frame of %d bytes", length);
                if (in.readableBytes() < Frame.HEADER_BYTES + length) {
                    return;
                }
                Frame frame = Frame.read(in);
                remember(frame);
                check(frame);
            }
        } catch (ProtocolViolation | Http2Exception e) {
            throw new ProtocolViolation(e.getMessage() + "; the last frames: " + recentFrames());
        }
    }

    private void remember(Frame frame) {
        recent.add((long) frame.stream() << 16 | frame.type() << 8 | frame.flags());
        if (recent.size() > RECENT_FRAMES) {
            recent.remove();
        }
    }

    private List<String> recentFrames() {
        List<String> texts = new ArrayList<>();
        for (long one : recent) {
            texts.add("stream %d type %d flags %d".formatted(one >> 16, one >> 8 & 255, one & 255));
        }
        return texts;
    }

    // Until it has acknowledged new settings, the server may follow either the old or the new ones.

    private int frameBytesMax() {
        int largest = settings.frameBytesMax();
        for (Settings next : unacknowledged) {
            largest = Math.max(largest, next.frameBytesMax());
        }
        return largest;
    }

    private int initialWindow() {
        int largest = settings.initialWindow();
        for (Settings next : unacknowledged) {
            largest = Math.max(largest, next.initialWindow());
        }
        return largest;
    }

    private void check(Frame frame) throws Http2Exception {
        require(
                frames++ > 0
                        || frame.type() == Http2FrameTypes.SETTINGS && !frame.has(Http2Flags.ACK),
                "3.4: the first frame is not SETTINGS");
        require(frame.stream() >= 0, "4.1: the reserved bit is set");
        require(
                (continued != null) == (frame.type() == Http2FrameTypes.CONTINUATION)
                        && (continued == null || continued.stream() == frame.stream()),
                "4.3: a header block is not contiguous");
        switch (frame.type()) {
            case Http2FrameTypes.DATA -> data(frame);
            case Http2FrameTypes.HEADERS -> headers(frame);
            case Http2FrameTypes.CONTINUATION -> {
                requireFlags(frame, Http2Flags.END_HEADERS);
                fragment(frame, frame.payload());
            }
            default -> {
                control(frame);
                listener.onControl(frame);
            }
        }
    }

    private static void requireFlags(Frame frame, int defined) {
        require((frame.flags() & ~defined) == 0, "4.1: undefined flags in %s", frame);
    }

    private Stream stream(Frame frame) {
        Stream stream = streams.get(frame.stream());
        require(stream != null, "5.1: %s on a stream that the client has not opened", frame);
        return stream;
    }

    private Stream sendingStream(Frame frame) {
        Stream stream = stream(frame);
        require(!stream.reset, "5.1: %s after the server's RST_STREAM", frame);
        require(!stream.ended, "5.1: %s after END_STREAM", frame);
        return stream;
    }

    private static ByteBuf unpadded(Frame frame) {
        ByteBuf payload = frame.payload().slice();
        if (!frame.has(Http2Flags.PADDED)) {
            return payload;
        }
        require(
                payload.isReadable() && payload.getUnsignedByte(0) < frame.length(),
                "6.1: too much padding in %s",
                frame);
        return payload.slice(1, frame.length() - 1 - payload.getUnsignedByte(0));
    }

    private void data(Frame frame) {
        requireFlags(frame, Http2Flags.END_STREAM | Http2Flags.PADDED);
        Stream stream = sendingStream(frame);
        require(stream.headersSeen, "8.1: %s before the response headers", frame);
        require(!frame.has(Http2Flags.END_STREAM), "gRPC: %s ends without trailers", frame);
        stream.credit -= frame.length();
        connectionWindow -= frame.length();
        require(
                frame.length() == 0 || initialWindow() + stream.credit >= 0,
                "6.9.1: %s exceeds the stream's window",
                frame);
        require(connectionWindow >= 0, "6.9.1: %s exceeds the connection's window", frame);
        listener.onData(frame.stream(), unpadded(frame), frame.length());
    }

    private void headers(Frame frame) throws Http2Exception {
        requireFlags(
                frame,
                Http2Flags.END_STREAM
                        | Http2Flags.END_HEADERS
                        | Http2Flags.PADDED
                        | Http2Flags.PRIORITY);
        sendingStream(frame);
        ByteBuf fragment = unpadded(frame);
        if (frame.has(Http2Flags.PRIORITY)) {
            require(fragment.readableBytes() >= 5, "6.2: %s has no room for a priority", frame);
            fragment.skipBytes(5);
        }
        continued = frame;
        fragment(frame, fragment);
    }

    private void fragment(Frame frame, ByteBuf fragment) throws Http2Exception {
        block.writeBytes(fragment);
        if (!frame.has(Http2Flags.END_HEADERS)) {
            return;
        }
        boolean last = continued.has(Http2Flags.END_STREAM);
        continued = null;
        Http2Headers headers = hpack.decodeHeaders(frame.stream(), block);
        block.clear();
        Stream stream = stream(frame);
        if (stream.headersSeen) {
            require(last, "8.1: trailers without END_STREAM");
            require(headers.status() == null, "8.3: trailers with a pseudo-header: %s", headers);
        } else {
            require(headers.status() != null, "8.3.2: a response without :status: %s", headers);
        }
        stream.headersSeen = true;
        stream.ended = last;
        listener.onHeaders(frame.stream(), headers, last);
    }

    private void control(Frame frame) throws Http2Exception {
        ByteBuf payload = frame.payload();
        switch (frame.type()) {
            case Http2FrameTypes.RST_STREAM -> {
                requireFlags(frame, 0);
                require(frame.length() == 4, "6.4: %s", frame);
                Stream stream = stream(frame);
                require(
                        payload.getInt(0) != 0 || stream.ended,
                        "8.1: RST_STREAM with NO_ERROR before the response is complete");
                stream.reset = true;
            }
            case Http2FrameTypes.WINDOW_UPDATE -> {
                requireFlags(frame, 0);
                require(frame.length() == 4 && payload.getInt(0) > 0, "6.9: %s", frame);
                require(
                        frame.stream() == 0 || !stream(frame).reset,
                        "5.1: %s after the server's RST_STREAM",
                        frame);
            }
            case Http2FrameTypes.SETTINGS -> settings(frame);
            case Http2FrameTypes.PING -> {
                requireFlags(frame, Http2Flags.ACK);
                require(frame.stream() == 0 && frame.length() == 8, "6.7: %s", frame);
                require(
                        !frame.has(Http2Flags.ACK) || pings.remove(payload.getLong(0)),
                        "6.7: an acknowledgment of a PING that was not sent");
            }
            case Http2FrameTypes.GO_AWAY -> {
                requireFlags(frame, 0);
                require(frame.stream() == 0 && frame.length() >= 8, "6.8: %s", frame);
            }
            // The RFC lets a client ignore unknown types, but this server uses no extension.
            default -> throw new ProtocolViolation("4.1: unexpected frame " + frame);
        }
    }

    private void settings(Frame frame) throws Http2Exception {
        requireFlags(frame, Http2Flags.ACK);
        require(frame.stream() == 0 && frame.length() % 6 == 0, "6.5: %s", frame);
        if (frame.has(Http2Flags.ACK)) {
            require(frame.length() == 0 && !unacknowledged.isEmpty(), "6.5.3: %s", frame);
            settings = unacknowledged.remove();
            hpack.maxHeaderTableSize(settings.headerTableSize());
        }
    }
}
