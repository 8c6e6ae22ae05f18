package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.support.Await;

/** Tests WebSockets to the JSON gateway of a node with roles. */
@Tag("slow")
class WebSocketTest {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int FINAL = 0x80;
    private static final String ADMIN = basic("admin");
    private static final String WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";

    @AutoClose private static EmbeddedCluster cluster;
    private static InetSocketAddress address;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = EmbeddedCluster.single(directory, "--cors=https://console.test");
        address = cluster.address("pd1");
        for (String user : List.of("admin", "stranger")) {
            String body = "{\"name\":\"" + user + "\",\"password\":\"secret\"}";
            Await.value(
                    "the user",
                    () -> post("/v3/auth/user/add", body),
                    added -> added.status() == 200);
        }
        List<String> flags = cluster.spec().arguments("pd1", "--role-admin=user:admin");
        cluster.node("pd1").reload(EmbeddedCluster.load(flags));
    }

    private static String basic(String user) {
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
    }

    private static RawHttp.Response post(String path, String body) throws IOException {
        return RawHttp.request(address, "POST", path, Map.of("Authorization", ADMIN), body);
    }

    private static final class Client implements AutoCloseable {
        private final Socket socket = new Socket(address.getAddress(), address.getPort());
        private final DataInputStream in = new DataInputStream(socket.getInputStream());
        private final DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        private final StringBuilder head = new StringBuilder();

        Client(String path, String headers) throws IOException {
            socket.setSoTimeout(Await.MILLIS);
            out.writeBytes(
                    "GET "
                            + path
                            + " HTTP/1.1\r\n"
                            + headers
                            + "\r\nHost: pd.test:2379\r\nUpgrade: websocket\r\n"
                            + "Connection: keep-alive, Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                            + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
            while (head.indexOf("\r\n\r\n") < 0) {
                head.append((char) in.readUnsignedByte());
            }
        }

        Client(String path) throws IOException {
            this(path, "Authorization: " + ADMIN);
        }

        int status() {
            return Integer.parseInt(head.substring(9, 12));
        }

        void header(int type, int length) throws IOException {
            out.write(type);
            if (length < 126) {
                out.write(0x80 | length);
            } else {
                out.write(0xff);
                out.writeLong(length);
            }
            out.writeInt(0);
        }

        void send(int type, String payload) throws IOException {
            header(type, payload.length());
            out.write(payload.getBytes(StandardCharsets.UTF_8));
        }

        String ask(String request) throws IOException {
            send(FINAL | TEXT, request);
            return read();
        }

        /** Returns the payload of the next frame, or "close" and the status. */
        String read() throws IOException {
            int type = in.readUnsignedByte() & 15;
            int length = in.readUnsignedByte();
            byte[] payload = in.readNBytes(length == 126 ? in.readUnsignedShort() : length);
            return type == CLOSE
                    ? "close " + ByteBuffer.wrap(payload).getShort()
                    : new String(payload, StandardCharsets.UTF_8);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aStreamTakesFurtherRequests() throws IOException {
        try (Client client = new Client("/v3/watch")) {
            assertEquals(101, client.status());
            assertHas("\"created\":true", client.ask(WATCH));
            post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
            assertHas("\"value\":\"MQ==\"", client.read());
            client.send(TEXT, "{\"cancel_");
            client.send(FINAL | PING, "ping");
            assertEquals("ping", client.read());
            client.send(FINAL | CONTINUATION, "request\":{}}");
            assertHas("\"canceled\":true", client.read());
            client.send(FINAL | CLOSE, "");
            assertEquals("close 1000", client.read());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 400_000})
    void aUnaryCallHasOneResponse(int valueChars) throws IOException {
        try (Client client = new Client("/v3beta/kv/put")) {
            String response =
                    client.ask("{\"key\":\"Yg==\",\"value\":\"" + "A".repeat(valueChars) + "\"}");
            assertTrue(response.startsWith("{\"header\":"), response);
            assertEquals("close 1000", client.read());
        }
    }

    @Test
    void anInvalidMessageEndsTheCall() throws IOException {
        try (Client client = new Client("/v3/watch")) {
            assertHas("{\"error\":{\"code\":3,", client.ask("{oops"));
            assertEquals("close 1000", client.read());
        }
    }

    @Test
    void aMessageHasTheSizeLimitOfABody() throws IOException {
        int limit = PortLimits.defaults().httpBodyBytesMax();
        try (Client whole = new Client("/v3/watch");
                Client parts = new Client("/v3/watch")) {
            whole.header(FINAL | TEXT, limit + 1);
            assertEquals("close 1009", whole.read());
            parts.send(TEXT, " ".repeat(limit));
            parts.send(CONTINUATION, " ");
            assertEquals("close 1009", parts.read());
        }
    }

    @Test
    void rolesApply() throws IOException {
        try (Client anonymous = new Client("/v3/watch", "Accept: */*");
                Client stranger = new Client("/v3/watch", "Authorization: " + basic("stranger"));
                Client browser =
                        new Client("/v3/watch", "Sec-WebSocket-Protocol: Bearer, " + ADMIN)) {
            assertHas("{\"error\":{\"code\":16,", anonymous.read());
            assertHas("{\"error\":{\"code\":7,", stranger.read());
            assertHas("sec-websocket-protocol: Bearer\r\n", browser.head.toString());
            assertHas("\"created\":true", browser.ask(WATCH));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:PORT, 101",
        // The Host header of the request, which a page can make resolve to the member.
        "http://pd.test:2379, 403",
        "https://console.test, 101",
        "https://evil.test, 403",
        "http://pd.test:8080, 403",
        "null, 403",
        "*, 403"
    })
    void onlyTheOwnAndListedOriginsMayUpgrade(String origin, int status) throws IOException {
        try (Client client =
                new Client(
                        "/v3/watch", "Origin: " + origin.replace("PORT", "" + address.getPort()))) {
            assertEquals(status, client.status());
        }
    }

    @Test
    void anInvalidHandshakeIsRefused() throws IOException {
        assertEquals(
                400,
                RawHttp.request(address, "GET", "/v3/watch", Map.of("Upgrade", "websocket"), "")
                        .status());
    }
}
