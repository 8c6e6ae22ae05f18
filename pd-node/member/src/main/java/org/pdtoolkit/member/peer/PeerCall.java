package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.MemberUrl;

/** A blocking peer connection, used for probes and snapshots. */
final class PeerCall implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(PeerCall.class);
    private static final ByteBufAllocator ALLOCATOR = UnpooledByteBufAllocator.DEFAULT;

    private final Socket socket;
    private final Socket plain;
    private final DataInputStream in;
    private final OutputStream out;

    /** When the current write started, or 0. Java sockets have no write timeout. */
    private volatile long writingSinceNanos;

    private PeerCall(Socket socket, Socket plain) throws IOException {
        this.socket = socket;
        this.plain = plain;
        this.in = new DataInputStream(socket.getInputStream());
        this.out =
                new BufferedOutputStream(new DataOutputStream(socket.getOutputStream()), 1 << 16);
    }

    /** Connects within {@code timeoutMillis}, which is also the timeout of every later read. */
    static PeerCall connect(URI url, SSLSocketFactory tls, int timeoutMillis) throws IOException {
        MemberUrl place = MemberUrl.of(url.toString());
        Socket plain = PeerSockets.connect(place, timeoutMillis);
        try {
            return new PeerCall(
                    tls == null ? plain : HttpSender.secure(plain, place.host(), place.port(), tls),
                    plain);
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    /**
     * Performs the whole handshake, and returns the response.
     *
     * @throws IOException also if either member refuses the other
     */
    Handshake.Reply open(Hello hello, PeerHandler handler, URI url) throws IOException {
        boolean peerPublished = handler.hasPublished(hello.to());
        HandshakeCodec.Response response = sendHello(hello);
        Handshake.Reply reply = response.reply();
        if (!Handshake.onReply(handler, hello.to(), url.toString(), peerPublished, reply)) {
            throw new IOException(
                    (reply.refusal() == null ? Refusal.WRONG_DATA : reply.refusal()).describe());
        }
        if (hello.stream() != PeerFrame.Stream.PROBE) {
            send(PeerFrame.Type.HISTORY, body -> HandshakeCodec.writeStamp(body, handler.stamp()));
        }
        return reply;
    }

    HandshakeCodec.Response sendHello(Hello hello) throws IOException {
        if (socket instanceof SSLSocket secure) {
            handshake(secure);
        }
        out.write(PeerFrame.PREFACE);
        send(PeerFrame.Type.HELLO, hello::encode);
        flush();
        return response(read());
    }

    private static HandshakeCodec.Response response(PeerFrame frame) throws IOException {
        try {
            return HandshakeCodec.read(frame);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Runs the TLS handshake explicitly, and drops the connection if it times out. If the handshake
     * were left to the first write or to {@link #close}, the JDK would send an unencrypted alert on
     * a timeout. A TLS 1.3 peer that has responded in the meantime would report that alert as a
     * corrupt record.
     */
    private void handshake(SSLSocket secure) throws IOException {
        try {
            secure.startHandshake();
        } catch (SocketTimeoutException e) {
            abort();
            throw e;
        }
    }

    void send(PeerFrame.Type type, Consumer<ByteBuf> body) throws IOException {
        ByteBuf frame = PeerFrame.encode(ALLOCATOR, type, body);
        writingSinceNanos = System.nanoTime() | 1;
        try {
            frame.readBytes(out, frame.readableBytes());
        } finally {
            writingSinceNanos = 0;
            frame.release();
        }
    }

    void flush() throws IOException {
        writingSinceNanos = System.nanoTime() | 1;
        try {
            out.flush();
        } finally {
            writingSinceNanos = 0;
        }
    }

    /** Returns whether a write has been blocked for longer than {@code nanosMax}. Thread-safe. */
    boolean isStalled(long nowNanos, long nanosMax) {
        long since = writingSinceNanos;
        return since != 0 && nowNanos - since > nanosMax;
    }

    /** Closes the connection from another thread, which fails any blocked read or write. */
    void abort() {
        try {
            // Close the plain socket. Closing the TLS socket would wait for the blocked write.
            plain.close();
        } catch (IOException e) {
            LOG.debug("failed to close the socket: {}", e.toString());
        }
    }

    ByteBuf receive(PeerFrame.Type expected) throws IOException {
        PeerFrame frame = read();
        if (frame.type() == PeerFrame.Type.REFUSED) {
            throw new IOException(response(frame).reply().refusal().describe());
        }
        if (frame.type() != expected) {
            throw new IOException("expected " + expected + ", got " + frame.type());
        }
        return frame.payload();
    }

    private PeerFrame read() throws IOException {
        int length = in.readInt();
        PeerFrame.Type type = PeerFrame.Type.of(in.readUnsignedByte());
        int checksum = in.readInt();
        if (length < 0 || length > PeerFrame.PAYLOAD_BYTES_MAX) {
            throw new IOException(
                    "invalid frame length of " + Integer.toUnsignedString(length) + " bytes");
        }
        byte[] payload = in.readNBytes(length);
        if (payload.length < length) {
            throw new EOFException("connection closed in the middle of a frame");
        }
        ByteBuf buffer = Unpooled.wrappedBuffer(payload);
        if (PeerFrame.checksum(buffer, 0, length) != checksum) {
            throw new IOException("checksum of a " + type + " frame does not match");
        }
        return new PeerFrame(type, buffer);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
