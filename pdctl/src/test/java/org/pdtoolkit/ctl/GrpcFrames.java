package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;

/** A mock gRPC server that responds to one call with scripted HTTP/2 frames. */
final class GrpcFrames {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GO_AWAY = 7;
    static final int CONTINUATION = 9;

    /** The trailers of a successful call as grpc-go encodes them: grpc-status 0, no message. */
    static final String OK_TRAILERS = "40889acac8b21234da8f013040899acac8b5254207317f00";

    /**
     * An encoded GCState message for the null keyspace, without keyspace-level GC. It has txn safe
     * point 100, GC safe point 90, a barrier "b" at 120, and an expired barrier "a" at 110.
     */
    static final String STATE =
            "0a0608ffffffff0f 1864 205a 2a07 0a0162 1078 1805 2a05 0a0161 106e".replace(" ", "");

    private GrpcFrames() {}

    /** Accepts one call and sends the frames, each given as type, flags and hex payload. */
    static CompletableFuture<byte[]> answer(ServerSocket server, Object[]... frames) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket socket = server.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                assertEquals(PREFACE, new String(in.readNBytes(PREFACE.length())));
                byte[] request = null;
                while (request == null) {
                    int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
                    int type = in.readUnsignedByte();
                    in.skipNBytes(5);
                    byte[] body = in.readNBytes(length);
                    request = type == DATA ? body : null;
                }
                for (Object[] frame : frames) {
                    byte[] body = HexFormat.of().parseHex((String) frame[2]);
                    out.writeByte(0);
                    out.writeShort(body.length);
                    out.writeByte((int) frame[0]);
                    out.writeByte((int) frame[1]);
                    out.writeInt(1);
                    out.write(body);
                }
                out.flush();
                in.readAllBytes();
                return request;
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
    }

    static ServerSocket server() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    static String message(String hex) {
        return "00" + String.format("%08x", hex.length() / 2) + hex;
    }

    /** Encodes a short header as an HPACK literal that is added to the dynamic table. */
    static String header(String name, String value) {
        return "40" + string(name) + string(value);
    }

    /** Encodes a short HPACK string without Huffman coding. */
    static String string(String text) {
        return String.format("%02x", text.length())
                + HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
    }

    static String field(int number, String hex) {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        head.write(number << 3 | 2);
        head.write(hex.length() / 2);
        return HexFormat.of().formatHex(head.toByteArray()) + hex;
    }

    /** Returns a member list whose leader is the given server. */
    static String ledBy(ServerSocket server) {
        return Bodies.members("pd1")
                .replace("127.0.0.1:2379", "127.0.0.1:" + server.getLocalPort());
    }
}
