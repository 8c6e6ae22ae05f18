package org.pdtoolkit.tests.bench;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * A minimal gRPC client that keeps a fixed number of requests in flight on one HTTP/2 connection.
 * It sends requests that were encoded in advance and parses only a sample of the responses, so it
 * needs much less CPU than the server. Its headers and pings are those of a Go client.
 *
 * <p>Not thread-safe.
 */
public final class LoadConnection implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int PREFIX_BYTES = 5;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int RECEIVE_WINDOW = 1 << 30;

    /** One response in this many is parsed and checked, beginning with the first. */
    private static final int CHECK_EVERY = 512;

    private final SocketChannel socket;
    private final Workload workload;
    private final SplittableRandom random;
    private final ByteBuffer in = ByteBuffer.allocateDirect(256 << 10);
    private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 20);
    private final Map<Integer, Response> calls = new HashMap<>();
    private final RequestHeaders headers;

    private int lastStream = -1;
    private int inFlight;
    private boolean pinging;
    private long begun;
    private long responses;
    private int unacknowledged;
    private int streamUnacknowledged;
    private long connectionWindow = DEFAULT_WINDOW;
    private int initialWindow = DEFAULT_WINDOW;

    /** The send window of a streaming call, minus {@link #initialWindow}. */
    private long streamCredit;

    /** The part of a response that has arrived. */
    private static final class Response {
        private int prefixBytes;
        private int missing;
        private boolean complete;

        /** Collects the message if it is to be checked; otherwise null. */
        private ByteArrayOutputStream sample;
    }

    public LoadConnection(InetSocketAddress server, Workload workload, long seed)
            throws IOException {
        this.workload = workload;
        random = new SplittableRandom(seed);
        headers = new RequestHeaders(server, workload.path());
        socket = SocketChannel.open(server).setOption(StandardSocketOptions.TCP_NODELAY, true);
        out.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        frame(6, SETTINGS, 0, 0).putShort((short) INITIAL_WINDOW_SIZE).putInt(RECEIVE_WINDOW);
        frame(4, WINDOW_UPDATE, 0, 0).putInt(RECEIVE_WINDOW - DEFAULT_WINDOW);
    }

    /**
     * Sends requests until the count or the deadline is reached, and waits for their responses.
     *
     * @param depth the number of requests in flight
     * @return the number of responses
     * @throws IOException if a call fails or a checked response is wrong
     */
    public long run(int depth, long count, long deadlineNanos) throws IOException {
        long sent = 0;
        while (true) {
            boolean open = System.nanoTime() - deadlineNanos < 0 && sent < count;
            if (!open && inFlight == 0) {
                return responses;
            }
            while (open && inFlight < depth && sent < count && send()) {
                inFlight++;
                sent++;
            }
            for (out.flip(); out.hasRemaining(); ) {
                socket.write(out);
            }
            out.clear();
            receive();
        }
    }

    /** Queues a request, unless flow control forbids it. */
    private boolean send() {
        List<byte[]> requests = workload.requests();
        byte[] message = requests.get(random.nextInt(requests.size()));
        int size = PREFIX_BYTES + message.length;
        boolean streaming = workload.streaming();
        if (size > Math.min(connectionWindow, initialWindow + streamCredit)
                || out.remaining() < out.capacity() / 2) {
            return false;
        }
        if (!streaming || lastStream < 0) {
            lastStream += 2;
            byte[] block = headers.next();
            frame(block.length, HEADERS, END_HEADERS, lastStream).put(block);
            calls.put(lastStream, new Response());
        }
        connectionWindow -= size;
        streamCredit -= streaming ? size : 0;
        frame(size, DATA, streaming ? 0 : END_STREAM, lastStream);
        out.put((byte) 0).putInt(message.length).put(message);
        return true;
    }

    private ByteBuffer frame(int length, int type, int flags, int stream) {
        return out.putInt(length << Byte.SIZE | type).put((byte) flags).putInt(stream);
    }

    private void receive() throws IOException {
        if (socket.read(in) < 0) {
            throw new EOFException("the server closed the connection");
        }
        in.flip();
        while (in.remaining() >= FRAME_HEADER_BYTES) {
            int at = in.position();
            int end = at + FRAME_HEADER_BYTES + (in.getInt(at) >>> Byte.SIZE);
            if (end > in.limit()) {
                break;
            }
            in.position(at + FRAME_HEADER_BYTES);
            onFrame(in.get(at + 3), in.get(at + 4), in.getInt(at + 5), end);
            in.position(end);
        }
        in.compact();
    }

    private void onFrame(int type, int flags, int stream, int end) throws IOException {
        switch (type) {
            case DATA -> onData(stream, end);
            case HEADERS -> {
                if ((flags & END_STREAM) != 0) {
                    onTrailers(stream);
                }
            }
            case SETTINGS -> {
                if ((flags & ACK) == 0) {
                    onSettings(end);
                }
            }
            case PING -> {
                if ((flags & ACK) == 0) {
                    frame(Long.BYTES, PING, ACK, 0).putLong(in.getLong());
                } else {
                    pinging = false;
                }
            }
            case WINDOW_UPDATE -> {
                int increment = in.getInt();
                connectionWindow += stream == 0 ? increment : 0;
                streamCredit += stream != 0 && workload.streaming() ? increment : 0;
            }
            case RST_STREAM, GOAWAY -> {
                if (type == GOAWAY || calls.containsKey(stream)) {
                    throw new IOException("the server reset a " + workload.path() + " call");
                }
            }
            default -> {}
        }
    }

    private void onSettings(int end) {
        while (in.position() < end) {
            int id = in.getShort();
            int value = in.getInt();
            initialWindow = id == INITIAL_WINDOW_SIZE ? value : initialWindow;
        }
        frame(0, SETTINGS, ACK, 0);
    }

    private void onTrailers(int stream) throws IOException {
        if (workload.streaming() || !calls.remove(stream).complete) {
            throw new IOException("a " + workload.path() + " call ended without a response");
        }
        inFlight--;
    }

    private void onData(int stream, int end) throws IOException {
        unacknowledged += end - in.position();
        streamUnacknowledged += workload.streaming() ? end - in.position() : 0;
        // To estimate the bandwidth, grpc-go answers data with a ping unless one is under way.
        if (!pinging && unacknowledged > 0) {
            frame(4, WINDOW_UPDATE, 0, 0).putInt(unacknowledged);
            frame(Long.BYTES, PING, 0, 0).putLong(0);
            unacknowledged = 0;
            pinging = true;
        }
        if (streamUnacknowledged > RECEIVE_WINDOW / 2) {
            frame(4, WINDOW_UPDATE, 0, stream).putInt(streamUnacknowledged);
            streamUnacknowledged = 0;
        }
        Response response = calls.get(stream);
        while (in.position() < end) {
            if (response.prefixBytes < PREFIX_BYTES) {
                response.missing = response.missing << Byte.SIZE | Byte.toUnsignedInt(in.get());
                if (response.prefixBytes++ == 0 && begun++ % CHECK_EVERY == 0) {
                    response.sample = new ByteArrayOutputStream();
                }
            } else {
                readBody(response, Math.min(response.missing, end - in.position()));
            }
            if (response.prefixBytes == PREFIX_BYTES && response.missing == 0) {
                onMessage(response);
            }
        }
    }

    private void readBody(Response response, int size) {
        response.missing -= size;
        if (response.sample == null) {
            in.position(in.position() + size);
        } else {
            byte[] part = new byte[size];
            in.get(part);
            response.sample.writeBytes(part);
        }
    }

    private void onMessage(Response response) throws IOException {
        if (response.sample != null && !workload.check().accepts(response.sample.toByteArray())) {
            throw new IOException("wrong response to " + workload.path());
        }
        response.sample = null;
        response.prefixBytes = 0;
        response.complete = true;
        responses++;
        inFlight -= workload.streaming() ? 1 : 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** The HPACK blocks of the requests. The first adds its fields to the dynamic table. */
    private static final class RequestHeaders {
        private static final int INDEXED = 0x80;
        private static final int ADD_TO_TABLE = 0x40;
        private static final int STATIC_ENTRIES = 61;

        private final byte[] later;
        private byte[] next;

        RequestHeaders(InetSocketAddress server, String path) {
            List<Map.Entry<String, String>> fields =
                    List.of(
                            Map.entry(":method", "POST"),
                            Map.entry(":scheme", "http"),
                            Map.entry(":path", path),
                            Map.entry(
                                    ":authority", server.getHostString() + ":" + server.getPort()),
                            Map.entry("content-type", "application/grpc"),
                            Map.entry("user-agent", "pd-toolkit-load"),
                            Map.entry("te", "trailers"));
            ByteArrayOutputStream first = new ByteArrayOutputStream();
            ByteArrayOutputStream rest = new ByteArrayOutputStream();
            for (int i = 0; i < fields.size(); i++) {
                literal(first, ADD_TO_TABLE, fields.get(i).getKey(), fields.get(i).getValue());
                rest.write(INDEXED | (STATIC_ENTRIES + fields.size() - i));
            }
            // A real client's timeout differs from call to call, so it is never in the table.
            literal(first, 0, "grpc-timeout", "3599999m");
            literal(rest, 0, "grpc-timeout", "3599999m");
            next = first.toByteArray();
            later = rest.toByteArray();
        }

        private static void literal(ByteArrayOutputStream to, int kind, String name, String value) {
            to.write(kind);
            for (String text : List.of(name, value)) {
                to.write(text.length());
                to.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
            }
        }

        byte[] next() {
            byte[] block = next;
            next = later;
            return block;
        }
    }
}
