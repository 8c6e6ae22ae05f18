package org.pdtoolkit.tools.training;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Requests timestamps from a node, one at a time, while {@code scripts/build} records the JVM's
 * profile for the AOT cache (Java 24 and later).
 *
 * <p>Writes HTTP/2 frames by hand in order to send what grpc-go sends, including a PING and a
 * WINDOW_UPDATE with each request. grpc-java would exercise other code paths.
 */
final class TsoTrainingClient implements AutoCloseable {
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;

    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int STREAM = 1;

    /** A SETTINGS payload with the largest initial window size. */
    private static final byte[] ENDLESS = {0, 4, 0x7f, -1, -1, -1};

    private static final int MESSAGE_HEAD = 5;
    private static final int TIMEOUT_MILLIS = 10_000;

    private static final Pattern ID = Pattern.compile("\"id\": *([0-9]+)");

    private final Socket socket;
    private final DataInputStream in;
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(waiting);

    private TsoTrainingClient(URI url) throws IOException {
        socket = new Socket(url.getHost(), url.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /**
     * Sends the TSO requests and prints the last response.
     *
     * @param args the client URL of a node without TLS, and the number of requests
     */
    public static void main(String[] args) throws IOException {
        System.out.println(run(URI.create(args[0]), Integer.parseInt(args[1])));
    }

    /** Sends the given number of TSO requests, one at a time, and returns the last response. */
    static TsoResponse run(URI url, int requests) throws IOException {
        byte[] request =
                TsoRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(clusterId(url)))
                        .setCount(1)
                        .build()
                        .toByteArray();
        try (TsoTrainingClient drill = new TsoTrainingClient(url)) {
            drill.begin(url.getAuthority());
            TsoResponse answer = TsoResponse.getDefaultInstance();
            for (int i = 0; i < requests; i++) {
                answer = drill.ask(request);
            }
            return answer;
        }
    }

    private static long clusterId(URI url) throws IOException {
        try (InputStream page = url.resolve("/pd/api/v1/cluster").toURL().openStream()) {
            String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
            Matcher id = ID.matcher(text);
            if (!id.find()) {
                throw new IOException("no cluster id in " + text);
            }
            return Long.parseUnsignedLong(id.group(1));
        }
    }

    private void begin(String authority) throws IOException {
        out.write(PREFACE);
        frame(SETTINGS, 0, 0, ENDLESS);
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        // POST and http are in HPACK's static table; the other headers are literals.
        head.write(0x83);
        head.write(0x86);
        head.write(4);
        text(head, "/" + PDGrpc.getTsoMethod().getFullMethodName());
        head.write(1);
        text(head, authority);
        head.write(0);
        text(head, "content-type");
        text(head, "application/grpc");
        head.write(0);
        text(head, "te");
        text(head, "trailers");
        frame(HEADERS, END_HEADERS, STREAM, head.toByteArray());
    }

    private static void text(ByteArrayOutputStream to, String value) {
        to.write(value.length());
        to.writeBytes(value.getBytes(StandardCharsets.US_ASCII));
    }

    private TsoResponse ask(byte[] request) throws IOException {
        frame(WINDOW_UPDATE, 0, 0, new byte[] {0, 0, 0, 64});
        frame(PING, 0, 0, new byte[8]);
        out.writeInt((MESSAGE_HEAD + request.length) << 8 | DATA);
        out.writeByte(0);
        out.writeInt(STREAM);
        out.writeByte(0);
        out.writeInt(request.length);
        out.write(request);
        send();
        while (true) {
            int lengthAndType = in.readInt();
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            int type = lengthAndType & 0xff;
            if (type == DATA && stream == STREAM) {
                return TsoResponse.parser()
                        .parseFrom(payload, MESSAGE_HEAD, payload.length - MESSAGE_HEAD);
            }
            if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
                frame(type, ACK, 0, type == PING ? payload : new byte[0]);
                send();
            } else if (type == HEADERS && (flags & 1) != 0) {
                throw new IOException(
                        "the node ended the TSO stream unexpectedly; trailer size in bytes: "
                                + payload.length);
            }
        }
    }

    private void frame(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private void send() throws IOException {
        waiting.writeTo(socket.getOutputStream());
        waiting.reset();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
