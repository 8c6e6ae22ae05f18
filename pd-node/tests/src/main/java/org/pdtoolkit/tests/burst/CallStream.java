package org.pdtoolkit.tests.burst;

import static org.pdtoolkit.tests.burst.ProtocolViolation.require;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

/** The progress of one call on its stream: gRPC's framing, and the verdict. Not thread-safe. */
final class CallStream {
    private static final int PREFIX_BYTES = 5;

    enum Disturbance {
        NONE,
        /** The client returns the stream's window late. */
        SLOW,
        CANCEL,
        /** The call has a deadline of a few milliseconds, which only the server enforces. */
        DEADLINE
    }

    final Call call;
    final Disturbance disturbance;
    final boolean oddFrames;

    /** The received bytes that have not been returned to the stream's window. */
    int unreturned;

    /** The server's window updates, minus the bytes that the client has sent. */
    long sendCredit;

    int id;

    private final Random random;
    private final boolean compressed;

    /** The number of requests that may be without a response. */
    private final int ahead;

    private final ByteBuf unsent = Unpooled.buffer();
    private final ByteBuf received = Unpooled.buffer(0);
    private int requests;
    private int responses;
    private boolean halfClosed;
    private String headerError = "";

    CallStream(Call call, ClientProfile profile, long seed) {
        this.call = call;
        random = new Random(seed);
        disturbance =
                random.nextInt(100) < profile.disturbedPercent()
                        ? Disturbance.values()[1 + random.nextInt(3)]
                        : Disturbance.NONE;
        oddFrames = random.nextInt(100) < profile.oddFramesPercent();
        compressed = oddFrames && call.shape() == Call.Shape.PAIRED && random.nextInt(8) == 0;
        ahead =
                call.shape() == Call.Shape.PAIRED
                        ? ClientProfile.oneOf(random, 1, 10, 1_000)
                        : Integer.MAX_VALUE;
    }

    Http2Headers headers(BurstClient.Target target) {
        Http2Headers headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme(target.url().getScheme())
                        .authority(target.url().getAuthority())
                        .path("/" + call.method())
                        .add("content-type", "application/grpc")
                        .add("te", "trailers");
        if (call.method().startsWith("pdpb.")) {
            target.forwardTo().ifPresent(leader -> headers.add("pd-forwarded-host", leader));
        }
        if (disturbance == Disturbance.DEADLINE) {
            headers.add("grpc-timeout", (1 + random.nextInt(50)) + "m");
        } else if (random.nextBoolean()) {
            headers.add("grpc-timeout", "1H");
        }
        return compressed ? headers.add("grpc-encoding", "gzip") : headers;
    }

    /** Returns the next DATA frame of at most {@code window} bytes, or null if none can be sent. */
    Frame nextData(long window) {
        while (requests < call.requests().size() && requests - responses < ahead) {
            byte[] message = encode(call.requests().get(requests++).toByteArray());
            unsent.writeBoolean(compressed).writeInt(message.length).writeBytes(message);
        }
        int room = (int) Math.max(0, Math.min(window, 16_384));
        int padding = oddFrames && room > 100 && random.nextBoolean() ? 1 + random.nextInt(20) : 0;
        int size = Math.min(room - padding, unsent.readableBytes());
        if (oddFrames && size > 1 && random.nextBoolean()) {
            size = 1 + random.nextInt(size);
        }
        boolean last =
                !halfClosed
                        && call.shape() != Call.Shape.ENDLESS
                        && requests == call.requests().size()
                        && size == unsent.readableBytes()
                        // Some clients end the stream with an empty frame.
                        && (size == 0 || !oddFrames || random.nextBoolean());
        if (size == 0 && !last) {
            return null;
        }
        halfClosed = last;
        ByteBuf payload = unsent.readSlice(size);
        if (padding > 0) {
            payload = Unpooled.buffer().writeByte(padding - 1).writeBytes(payload);
            payload.writeZero(padding - 1);
        }
        int flags = (last ? Http2Flags.END_STREAM : 0) | (padding > 0 ? Http2Flags.PADDED : 0);
        return new Frame(Http2FrameTypes.DATA, flags, id, payload);
    }

    private byte[] encode(byte[] message) {
        if (!compressed) {
            return message;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    boolean isHalfClosed() {
        return halfClosed;
    }

    /** Returns whether the call has all that it waits for, although it stays open. */
    boolean isSatisfied() {
        return call.shape() == Call.Shape.ENDLESS && responses > 0;
    }

    void onData(ByteBuf data) {
        received.writeBytes(data);
        while (received.readableBytes() >= PREFIX_BYTES) {
            int at = received.readerIndex();
            int size = received.getInt(at + 1);
            require(received.getByte(at) == 0 && size >= 0, "%s: invalid message prefix", this);
            if (received.readableBytes() - PREFIX_BYTES < size) {
                return;
            }
            require(
                    call.shape() != Call.Shape.PAIRED || responses < requests,
                    "%s: more responses than requests",
                    this);
            byte[] message = new byte[size];
            received.skipBytes(PREFIX_BYTES).readBytes(message).discardSomeReadBytes();
            try {
                String error = call.check().verify(responses++, message);
                headerError = error.isEmpty() ? headerError : error;
            } catch (InvalidProtocolBufferException | ProtocolViolation e) {
                throw new ProtocolViolation(this + ": " + e.getMessage());
            }
        }
    }

    /** Returns why the call failed, or an empty string. */
    String onTrailers(Http2Headers trailers) {
        Integer value = trailers.getInt("grpc-status");
        require(value != null, "%s: no grpc-status in %s", this, trailers);
        Status.Code code = Status.fromCodeValue(value).getCode();
        if (code == Status.Code.OK) {
            require(!received.isReadable(), "%s: OK within a message", this);
            require(
                    call.shape() != Call.Shape.PAIRED || responses == call.requests().size(),
                    "%s: OK after only %d responses",
                    this,
                    responses);
        }
        boolean timedOut =
                disturbance == Disturbance.DEADLINE
                        && (code == Status.Code.DEADLINE_EXCEEDED || code == Status.Code.CANCELLED);
        return timedOut || call.endings().contains(code)
                ? headerError
                : code + " " + trailers.get("grpc-message");
    }

    /** Returns why the call failed, or an empty string. */
    String onReset(int code) {
        return disturbance == Disturbance.DEADLINE && code == Http2Error.CANCEL.code()
                ? ""
                : "RST_STREAM " + Http2Error.valueOf(code);
    }

    @Override
    public String toString() {
        return "%s on stream %d (%s, %d requests sent, %d responses)"
                .formatted(call.method(), id, disturbance, requests, responses);
    }
}
