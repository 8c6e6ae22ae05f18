package org.pdtoolkit.ctl;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hc.core5.http2.hpack.HPackDecoder;
import org.apache.hc.core5.http2.hpack.HPackException;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** A mock member that serves scripted gRPC calls, with flow control, and HTTP reads on one port. */
final class EtcdServer implements AutoCloseable {
    private static final int WINDOW_UPDATE = 8;
    private static final int FRAME_BYTES = 1 << 14;

    /** Responds to one call. The connection is closed when the handler returns. */
    interface Handler {
        void handle(Call call) throws IOException;
    }

    private final ServerSocket server;
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<String, String> pages = new ConcurrentHashMap<>();
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    EtcdServer() {
        try {
            server = GrpcFrames.server();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread thread = new Thread(this::serve, "etcd-server");
        thread.setDaemon(true);
        thread.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Sets the handler of a method, such as {@code MemberList}. */
    EtcdServer on(String method, Handler handler) {
        handlers.put(method, handler);
        return this;
    }

    /** Sets the response to a GET request below {@code /pd/api/}. */
    EtcdServer get(String path, String body) {
        pages.put("GET /pd/api/" + path, Abbreviated.response("GET /pd/api/" + path, body));
        return this;
    }

    /** Sets the status and the body for a GET request with this whole path. */
    void get(String path, int status, String body) {
        pages.put("GET " + path, body);
        statuses.put("GET " + path, status);
    }

    /** Returns the gRPC methods and HTTP requests received so far. */
    List<String> calls() {
        return List.copyOf(calls);
    }

    /**
     * Encodes a protobuf message from pairs of a field number and a number, string or byte array.
     */
    static byte[] proto(Object... fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            Object value =
                    fields[i + 1] instanceof String text
                            ? text.getBytes(StandardCharsets.UTF_8)
                            : fields[i + 1];
            varint(out, (int) fields[i] << 3 | (value instanceof byte[] ? 2 : 0));
            if (value instanceof byte[] bytes) {
                varint(out, bytes.length);
                out.writeBytes(bytes);
            } else {
                varint(out, ((Number) value).longValue());
            }
        }
        return out.toByteArray();
    }

    private static void varint(ByteArrayOutputStream out, long value) {
        long left = value;
        for (; (left & ~0x7fL) != 0; left >>>= 7) {
            out.write((int) left | 0x80);
        }
        out.write((int) left);
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                StringBuilder head = new StringBuilder();
                while (head.indexOf("\r\n\r\n") < 0) {
                    head.append((char) in.readUnsignedByte());
                }
                String request = head.substring(0, head.indexOf(" HTTP/"));
                if (request.equals("PRI *")) {
                    in.skipNBytes("SM\r\n\r\n".length());
                    Call call = new Call(socket);
                    calls.add(call.method);
                    handlers.getOrDefault(call.method, other -> other.end(12, "unknown"))
                            .handle(call);
                } else {
                    calls.add(request);
                    String status =
                            pages.containsKey(request) || request.startsWith("POST")
                                    ? statuses.getOrDefault(request, 200) + " OK"
                                    : "404 Not Found";
                    String body =
                            pages.getOrDefault(
                                    request,
                                    request.startsWith("POST") ? "" : "404 page not found");
                    socket.getOutputStream()
                            .write(
                                    ("HTTP/1.1 "
                                                    + status
                                                    + "\r\nConnection: close\r\nContent-Length: "
                                                    + body.length()
                                                    + "\r\n\r\n"
                                                    + body)
                                            .getBytes(StandardCharsets.US_ASCII));
                }
                socket.shutdownOutput();
                in.readAllBytes();
            } catch (IOException e) {
                // The client has disconnected, or the server was closed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    /** One gRPC call. */
    static final class Call {
        private final DataInputStream in;
        private final DataOutputStream out;
        private final long[] windows = {65_535, 65_535};
        private String method;
        private ProtoMessage request;

        private Call(Socket socket) throws IOException {
            in = new DataInputStream(socket.getInputStream());
            out = new DataOutputStream(socket.getOutputStream());
            while (request == null) {
                readFrame();
            }
            writeFrame(GrpcFrames.HEADERS, 4, HexFormat.of().parseHex("88"));
        }

        ProtoMessage request() {
            return request;
        }

        /** Sends a message. Blocks while the connection's or the stream's window is exhausted. */
        void send(byte[] message) throws IOException {
            byte[] data =
                    ByteBuffer.allocate(5 + message.length)
                            .put((byte) 0)
                            .putInt(message.length)
                            .put(message)
                            .array();
            for (int from = 0; from < data.length; from += FRAME_BYTES) {
                byte[] part =
                        Arrays.copyOfRange(data, from, Math.min(data.length, from + FRAME_BYTES));
                while (Math.min(windows[0], windows[1]) < part.length) {
                    readFrame();
                }
                windows[0] -= part.length;
                windows[1] -= part.length;
                writeFrame(GrpcFrames.DATA, 0, part);
            }
        }

        void reply(byte[] message) throws IOException {
            send(message);
            end(0, "");
        }

        void end(int status, String message) throws IOException {
            end(status, message, "");
        }

        /** Ends the call with more trailers, each encoded by {@link GrpcFrames#header}. */
        void end(int status, String message, String trailers) throws IOException {
            writeFrame(
                    GrpcFrames.HEADERS,
                    5,
                    HexFormat.of()
                            .parseHex(
                                    GrpcFrames.header("grpc-status", Integer.toString(status))
                                            + GrpcFrames.header("grpc-message", message)
                                            + trailers));
        }

        /** Sends nothing more, until the client disconnects. */
        void stall() throws IOException {
            in.readAllBytes();
        }

        private void readFrame() throws IOException {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            in.skipNBytes(1);
            int stream = in.readInt();
            ByteBuffer body = ByteBuffer.wrap(in.readNBytes(length));
            if (type == GrpcFrames.DATA) {
                request = new ProtoMessage(Arrays.copyOfRange(body.array(), 5, 5 + body.getInt(1)));
            } else if (type == WINDOW_UPDATE) {
                windows[stream] += body.getInt();
            } else if (type == GrpcFrames.HEADERS) {
                method = path(body).replaceFirst(".*/", "");
            }
            while (type == GrpcFrames.SETTINGS && body.hasRemaining()) {
                boolean initialWindow = body.getShort() == 4;
                int value = body.getInt();
                windows[1] = initialWindow ? value : windows[1];
            }
        }

        private static String path(ByteBuffer block) throws IOException {
            try {
                return new HPackDecoder(4096, StandardCharsets.UTF_8)
                        .decodeHeaders(block).stream()
                                .filter(header -> header.getName().equals(":path"))
                                .findFirst()
                                .orElseThrow()
                                .getValue();
            } catch (HPackException e) {
                throw new IOException(e);
            }
        }

        private void writeFrame(int type, int flags, byte[] body) throws IOException {
            out.write(
                    ByteBuffer.allocate(9 + body.length)
                            .putInt(body.length << 8 | type)
                            .put((byte) flags)
                            .putInt(1)
                            .put(body)
                            .array());
        }
    }
}
