package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SubmissionPublisher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/** Tests the requests that probes write with echo, nc or an HTTP/1.0 client. */
class PlainHttpTest {
    private final ClientPort port =
            ClientPorts.open(
                    List.of(),
                    call ->
                            CompletableFuture.completedFuture(
                                    switch (call.rawPath()) {
                                        case "/list" ->
                                                list(CompletableFuture.completedFuture(null));
                                        case "/late-list" ->
                                                list(call.disconnected().toCompletableFuture());
                                        default -> HttpReply.of(200, "text/plain", call.target());
                                    }));

    private static HttpReply list(CompletableFuture<?> start) {
        FiniteBody body =
                client ->
                        start.thenRun(() -> {
                            try (SubmissionPublisher<List<ByteBuffer>> chunks =
                                    new SubmissionPublisher<>()) {
                                chunks.subscribe(client);
                                chunks.submit(List.of(StandardCharsets.UTF_8.encode("[1,")));
                                chunks.submit(List.of(StandardCharsets.UTF_8.encode("2]")));
                            }
                        });
        return HttpReply.streamed(200, List.of(), body);
    }

    @AfterEach
    void stop() {
        port.close();
    }

    private String exchange(String request, boolean halfClose) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(port.addresses().get(0));
            RawHttp http = new RawHttp(socket);
            http.send(request.replace("~", "\r").replace("$", "\n"));
            if (halfClose) {
                socket.shutdownOutput();
            }
            return http.rest();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    GET /a HTTP/1.0$$                             | false | HTTP/1.0 200 | /a
                    GET /a HTTP/1.1$Host: x$Connection: close$$$  | false | HTTP/1.1 200 | /a
                    GET /a HTTP/1.1~$Host: x$$                    | true  | HTTP/1.1 200 | /a
                    POST /a HTTP/1.0$Content-Length: 2$${}$       | false | HTTP/1.0 200 | /a
                    GET http://pd:2379/a?b HTTP/1.0~$~$           | false | HTTP/1.0 200 | /a?b
                    GET /list HTTP/1.0~$~$                        | false | HTTP/1.0 200 | [1,2]
                    GET /list HTTP/1.0$Connection: keep-alive$$   | false | HTTP/1.0 200 | [1,2]
                    GET /late-list HTTP/1.0$$                     | true  | HTTP/1.0 200 | [1,2]
                    """)
    void theResponseIsCompleteAndEndsTheConnection(
            String request, boolean halfClose, String status, String body) throws IOException {
        String[] response = exchange(request, halfClose).split("\r\n\r\n", 2);
        assertTrue(response[0].startsWith(status), response[0]);
        assertEquals(body, response[1]);
    }

    @Test
    void aClientThatConnectsBeforeThePortServesIsAnswered() throws IOException {
        PortServices none = PortServices.of(List.of(), call -> new CompletableFuture<>());
        try (ClientPort early =
                        ClientPort.listen(
                                List.of(Ports.address()),
                                Optional.empty(),
                                none,
                                PortLimits.defaults());
                RawHttp http = new RawHttp(early.addresses().get(0))) {
            http.send("GET / HTTP/1.0\n\n");
            Await.until("the connection", () -> early.openConnections() == 1);
            early.serve(
                    PortServices.of(
                            List.of(),
                            call -> CompletableFuture.completedFuture(HttpReply.empty(204))),
                    CompletableFuture.completedFuture(null));
            assertEquals(204, http.answer().status());
        }
    }

    @Test
    void chunksEndAfterAHalfClose() throws IOException {
        assertTrue(exchange("GET /late-list HTTP/1.1$Host: x$$", true).endsWith("2]\r\n0\r\n\r\n"));
    }

    @Test
    void anHttp10ClientIsToldThatItsConnectionStaysOpen() throws IOException {
        try (RawHttp http = new RawHttp(port.addresses().get(0))) {
            for (int i = 0; i < 2; i++) {
                http.send("GET /a HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n");
                assertEquals("keep-alive", http.answer().fields().get("connection"));
            }
        }
    }

    /** A proxy in front could find the end of such a body elsewhere. */
    @Test
    void aChunkSizeStillNeedsCrLf() throws IOException {
        String request =
                "POST /a HTTP/1.1~$Connection: close~$Transfer-Encoding: chunked~$~$2${}~$0~$~$";
        assertTrue(exchange(request, true).startsWith("HTTP/1.1 400"));
    }
}
