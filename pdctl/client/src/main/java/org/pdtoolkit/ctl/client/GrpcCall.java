package org.pdtoolkit.ctl.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.http2.hpack.HPackEncoder;
import org.apache.hc.core5.util.ByteArrayBuffer;

/**
 * A minimal client for unary and streaming gRPC calls, used for the little that PD does not serve
 * over HTTP. Loading grpc-java would take longer than the rest of the command.
 *
 * <p>Each call is one HTTP/2 stream on a new connection. The flow-control window is replenished as
 * data is consumed, so a stream may have any length.
 */
public final class GrpcCall {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int STREAM_ID = 1;

    // Frame types (RFC 9113, section 6).
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GO_AWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;

    // Frame flags.
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int PRIORITY = 0x20;

    private static final int SETTINGS_ENABLE_PUSH = 2;
    static final int SETTINGS_INITIAL_WINDOW_SIZE = 4;

    /** pd-node's own setting, which must come first. Other servers ignore it (RFC 9113, 6.5.2). */
    private static final int SETTINGS_ONE_CALL = 0xf0d1;

    private static final int WINDOW_BYTES = 8 << 20;
    static final int WINDOW_DEFAULT = 65_535;
    private static final int FRAME_BYTES_MAX = 1 << 14;
    private static final int PRIORITY_BYTES = 5;

    private final Connection connection;
    private final boolean rescues;
    private ErrorDetails lastError = ErrorDetails.NONE;

    public GrpcCall(Connection connection) {
        this(connection, false);
    }

    private GrpcCall(Connection connection, boolean rescues) {
        this.connection = connection;
        this.rescues = rescues;
    }

    /** Returns a client that a damaged member serves even while it makes all others leave. */
    public static GrpcCall rescuing(Connection connection) {
        return new GrpcCall(connection, true);
    }

    /**
     * Calls a read-only unary method on one member.
     *
     * @param what describes the call in error messages, such as "get the GC state"
     * @param method the full method name, such as {@code pdpb.PD/GetGCState}
     * @throws CtlException if the connection fails or the gRPC status is not OK
     */
    public ProtoMessage ask(String what, Endpoint endpoint, String method, ProtoMessage message) {
        return call(new Request(what, "GET", "/" + method, null), List.of(endpoint), message, null);
    }

    /**
     * Like {@link #ask}, for a method of the PD leader. Tries the endpoints in order.
     *
     * @param leader the leader's advertised URL, to which any other member forwards the call
     */
    public ProtoMessage askLeader(
            String what,
            List<Endpoint> endpoints,
            Endpoint leader,
            String method,
            ProtoMessage message) {
        Request request = new Request(what, "GET", "/" + method, null);
        return call(
                endpoints.equals(List.of(leader))
                        ? request
                        : request.withHeader("pd-forwarded-host", leader.base()),
                endpoints,
                message,
                null);
    }

    /**
     * Calls a read-only unary method on the connection's endpoints, in order, until one succeeds.
     */
    public ProtoMessage askAny(String what, String method, ProtoMessage message) {
        return call(
                new Request(what, "GET", "/" + method, null),
                connection.endpoints(),
                message,
                null);
    }

    /**
     * Calls a unary method that changes the cluster, at most once. The next endpoint is tried only
     * if the request was not sent or a learner or a member without a leader rejected it.
     *
     * @throws CtlException with {@link ExitCode#UNKNOWN_OUTCOME} if the request was sent but got no
     *     response
     */
    public ProtoMessage change(String what, String method, ProtoMessage message) {
        WriteWatch.record(true);
        return call(
                new Request(what, "POST", "/" + method, null),
                connection.endpoints(),
                message,
                null);
    }

    /**
     * Calls a read-only server-streaming method, and passes each message to the reader as it
     * arrives. The connection's timeout applies to the wait for more data, not to the whole call.
     */
    public void stream(
            String what,
            Endpoint endpoint,
            String method,
            ProtoMessage message,
            Consumer<ProtoMessage> reader) {
        call(new Request(what, "GET", "/" + method, null), List.of(endpoint), message, reader);
    }

    /**
     * Sends messages on a client stream as fast as the server accepts them, and discards the
     * responses. The connection's timeout applies to each wait for the server.
     *
     * @return the message of the status that ended the call, whatever its code: PD ends a heartbeat
     *     stream with an error even if it has read all messages
     */
    public String upload(String what, Endpoint endpoint, String method, Iterator<byte[]> messages) {
        Request request = new Request(what, "POST", "/" + method, null);
        try {
            return exchange(endpoint, request, new GrpcUpload(messages), response -> {})
                    .statusMessage();
        } catch (Dialer.NotSentException e) {
            Cancellation.check();
            throw Failures.report(request, List.of(Failures.notSent(endpoint, e)));
        } catch (IOException e) {
            Cancellation.check();
            throw Failures.report(request, List.of(Failures.noResponse(request, endpoint, e)));
        }
    }

    /**
     * Returns the exception for an error in the header of the last response. PD's calls report some
     * errors that way, with the status OK.
     */
    public CtlException headerError(String what, String message, String hint) {
        RequestFailure failure =
                new RequestFailure(0, GrpcStatus.OK, null, lastError.code(), message);
        return new CtlException(
                ExitCode.FAILED,
                "cannot " + what + ": " + message,
                lastError.hintOr(hint),
                null,
                List.of(failure),
                null);
    }

    /** Returns the response of a unary call, or {@code null} if there is a stream reader. */
    private ProtoMessage call(
            Request request,
            List<Endpoint> endpoints,
            ProtoMessage message,
            Consumer<ProtoMessage> reader) {
        String method = request.path().substring(1);
        List<Failures.Failure> failures = new ArrayList<>();
        Failover members = new Failover(connection, endpoints);
        while (members.hasNext()) {
            Endpoint endpoint = members.next(failures);
            boolean next = request.isRead();
            // With this header, a member without a leader refuses at once instead of waiting for
            // one.
            boolean hasOther = !request.isRead() && members.hasNext();
            Request sent = hasOther ? request.withHeader("hasleader", "true") : request;
            try {
                Transport transport = connection.transport();
                GrpcReply reply =
                        members.send(
                                endpoint,
                                sent,
                                () ->
                                        transport == null || reader != null
                                                ? send(endpoint, sent, message, reader)
                                                : transport.grpc(
                                                        endpoint,
                                                        sent,
                                                        message,
                                                        connection.timeout().toNanos()));
                if (reply.status() == GrpcStatus.OK) {
                    lastError = reply.error();
                    return reply.message();
                }
                String text = reply.statusMessage();
                failures.add(
                        Failures.grpcStatus(endpoint, method, reply.status(), text, reply.error()));
                next |=
                        ServerErrors.means(text, Reason.SENT_TO_LEARNER)
                                || ServerErrors.means(text, Reason.NO_RAFT_LEADER);
            } catch (Dialer.NotSentException e) {
                Cancellation.check();
                failures.add(Failures.notSent(endpoint, e));
                next = true;
            } catch (IOException e) {
                Cancellation.check();
                failures.add(Failures.noResponse(request, endpoint, e));
            }
            if (!next) {
                break;
            }
        }
        // The outcome of a write is that of the last attempt; a learner's rejection must not mask
        // it.
        Failures.Failure last = failures.getLast();
        boolean sent = !request.isRead() && last.exit() != ExitCode.CANNOT_CONNECT;
        throw Failures.report(request, sent ? List.of(last) : failures);
    }

    /** Makes one call over the network. */
    GrpcReply send(
            Endpoint endpoint, Request request, ProtoMessage message, Consumer<ProtoMessage> reader)
            throws IOException {
        GrpcUpload body = new GrpcUpload(List.of(message.bytes()).iterator());
        GrpcResponse response = exchange(endpoint, request, body, reader);
        boolean ok = response.status() == GrpcStatus.OK;
        if (ok && reader != null && response.hasPartialMessage()) {
            throw new IOException("the stream ended in the middle of a message");
        }
        return new GrpcReply(
                response.status(),
                response.statusMessage(),
                response.error(),
                ok && reader == null ? new ProtoMessage(response.message()) : null);
    }

    private GrpcResponse exchange(
            Endpoint endpoint, Request request, GrpcUpload body, Consumer<ProtoMessage> reader)
            throws IOException {
        long deadline = nextDeadline();
        Dialer dialer = new Dialer(connection);
        try (Socket socket = dialer.open(endpoint, deadline, "h2")) {
            socket.getOutputStream().write(request(endpoint, request, body));
            return readResponse(socket, deadline, body, reader);
        } catch (SSLException e) {
            throw dialer.explain(endpoint, e);
        } catch (EOFException e) {
            throw new IOException("connection closed", e);
        }
    }

    private long nextDeadline() {
        return System.nanoTime() + connection.timeout().toNanos();
    }

    /**
     * Encodes the HTTP/2 connection preface, the SETTINGS frame and the start of the request, so
     * that a small request is sent in a single write.
     */
    private byte[] request(Endpoint endpoint, Request request, GrpcUpload body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeBytes(PREFACE);
        writeFrame(out, SETTINGS, 0, 0, settings());
        writeFrame(out, WINDOW_UPDATE, 0, 0, int32(WINDOW_BYTES - WINDOW_DEFAULT));
        writeFrame(out, HEADERS, END_HEADERS, STREAM_ID, headers(endpoint, request));
        out.write(dataFrames(body));
        return bytes.toByteArray();
    }

    /** Encodes as much of the request as flow control allows. */
    private static byte[] dataFrames(GrpcUpload body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        while (body.canSend()) {
            byte[] data = body.take(FRAME_BYTES_MAX);
            writeFrame(out, DATA, body.ended() ? END_STREAM : 0, STREAM_ID, data);
        }
        return bytes.toByteArray();
    }

    private byte[] settings() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        if (rescues) {
            out.writeShort(SETTINGS_ONE_CALL);
            out.writeInt(1);
        }
        out.writeShort(SETTINGS_ENABLE_PUSH);
        out.writeInt(0);
        out.writeShort(SETTINGS_INITIAL_WINDOW_SIZE);
        out.writeInt(WINDOW_BYTES);
        return bytes.toByteArray();
    }

    private byte[] headers(Endpoint endpoint, Request request) throws IOException {
        String[][] headers = {
            {":method", "POST"},
            {":scheme", endpoint.secure() ? "https" : "http"},
            {":path", request.path()},
            {":authority", endpoint.authority()},
            {"te", "trailers"},
            {"content-type", "application/grpc"},
            {"user-agent", "pdctl"},
        };
        // Disable HPACK's dynamic table, which is of no use for a single request.
        HPackEncoder hpack = new HPackEncoder(0, StandardCharsets.US_ASCII);
        ByteArrayBuffer block = new ByteArrayBuffer(256);
        for (String[] header : headers) {
            hpack.encodeHeader(block, header[0], header[1], true);
        }
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            hpack.encodeHeader(block, header.getKey(), header.getValue(), true);
        }
        String authorization = connection.credentials().authorization();
        if (!authorization.isEmpty()) {
            hpack.encodeHeader(block, "authorization", authorization, true);
        }
        return block.toByteArray();
    }

    private static byte[] int32(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    private static void writeFrame(
            DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeByte(payload.length >> 16);
        out.writeShort(payload.length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    /** Reads frames until the server ends the stream. */
    GrpcResponse readResponse(
            Socket socket, long firstDeadline, GrpcUpload body, Consumer<ProtoMessage> reader)
            throws IOException {
        long deadline = firstDeadline;
        int consumed = 0;
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        GrpcResponse response = new GrpcResponse();
        boolean streamEnded = false;
        // Track the end of the header block separately, because a HEADERS frame carries END_STREAM
        // even if CONTINUATION frames still follow.
        boolean headersEnded = true;
        while (!streamEnded || !headersEnded) {
            socket.setSoTimeout(Dialer.millisTo(deadline));
            Frame frame = Frame.read(in);
            switch (frame.type()) {
                case DATA -> {
                    response.addData(frame.content());
                    streamEnded = frame.has(END_STREAM);
                    if (reader != null) {
                        for (byte[] next = response.nextMessage();
                                next != null;
                                next = response.nextMessage()) {
                            reader.accept(new ProtoMessage(next));
                        }
                        deadline = nextDeadline();
                    }
                    // Padding counts towards flow control too.
                    consumed += frame.payload().length;
                    if (consumed >= WINDOW_BYTES / 2) {
                        replenishWindow(socket, consumed);
                        consumed = 0;
                    }
                }
                case HEADERS, CONTINUATION -> {
                    headersEnded = frame.has(END_HEADERS);
                    response.addHeaders(frame.content(), headersEnded);
                    streamEnded |= frame.type() == HEADERS && frame.has(END_STREAM);
                }
                default -> handleControlFrame(frame, socket, body);
            }
            if (!streamEnded && body.canSend()) {
                socket.getOutputStream().write(dataFrames(body));
                deadline = nextDeadline();
            }
        }
        return response;
    }

    private static void replenishWindow(Socket socket, int bytes) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(frames);
        writeFrame(out, WINDOW_UPDATE, 0, 0, int32(bytes));
        writeFrame(out, WINDOW_UPDATE, 0, STREAM_ID, int32(bytes));
        frames.writeTo(socket.getOutputStream());
    }

    private static void handleControlFrame(Frame frame, Socket socket, GrpcUpload body)
            throws IOException {
        switch (frame.type()) {
            case SETTINGS, PING -> {
                if (!frame.has(ACK)) {
                    ByteArrayOutputStream ack = new ByteArrayOutputStream();
                    byte[] payload = frame.type() == PING ? frame.payload() : new byte[0];
                    writeFrame(new DataOutputStream(ack), frame.type(), ACK, 0, payload);
                    ack.writeTo(socket.getOutputStream());
                    if (frame.type() == SETTINGS) {
                        body.applySettings(frame.payload());
                    }
                }
            }
            case WINDOW_UPDATE -> body.widen(frame.stream != 0, frame.int32(0) & Integer.MAX_VALUE);
            case RST_STREAM ->
                    throw new IOException(
                            "the server reset the stream with HTTP/2 error " + frame.int32(0));
            case GO_AWAY -> {
                // A GOAWAY frame carries the id of the last stream that the server will still
                // finish. Keep reading only if the shutdown is graceful and that id covers this
                // call.
                int lastStreamId = frame.int32(0) & Integer.MAX_VALUE;
                if (lastStreamId < STREAM_ID || frame.int32(Integer.BYTES) != 0) {
                    throw new IOException("the server closed the connection (GOAWAY)");
                }
            }
            default -> {
                // Other frames do not affect the response.
            }
        }
    }

    /** A received HTTP/2 frame. */
    private static final class Frame {
        private final int type;
        private final int flags;
        private final int stream;
        private final byte[] payload;

        private Frame(int type, int flags, int stream, byte[] payload) {
            this.type = type;
            this.flags = flags;
            this.stream = stream;
            this.payload = payload;
        }

        static Frame read(DataInputStream in) throws IOException {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            if (length > FRAME_BYTES_MAX) {
                throw malformed();
            }
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            int stream = in.readInt() & Integer.MAX_VALUE;
            byte[] payload = new byte[length];
            in.readFully(payload);
            return new Frame(type, flags, stream, payload);
        }

        int type() {
            return type;
        }

        byte[] payload() {
            return payload;
        }

        boolean has(int flag) {
            return (flags & flag) != 0;
        }

        int int32(int offset) throws IOException {
            if (offset + Integer.BYTES > payload.length) {
                throw malformed();
            }
            return ByteBuffer.wrap(payload).getInt(offset);
        }

        /** Returns the data or header fragment, without padding and priority fields. */
        byte[] content() throws IOException {
            boolean padded = type != CONTINUATION && has(PADDED);
            int from = (padded ? 1 : 0) + (type == HEADERS && has(PRIORITY) ? PRIORITY_BYTES : 0);
            int padding = padded && payload.length > 0 ? Byte.toUnsignedInt(payload[0]) : 0;
            if (from + padding > payload.length) {
                throw malformed();
            }
            return Arrays.copyOfRange(payload, from, payload.length - padding);
        }

        private static IOException malformed() {
            return new IOException("the response is not valid HTTP/2");
        }
    }
}
