package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialerTest {
    private static final long NANOS = TimeUnit.MINUTES.toNanos(4);
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final Endpoint PD = Endpoint.parseList("http://pd.test:2379").get(0);
    private static final Connection CONNECTION =
            new Connection(List.of(PD), "", "", "", Duration.ofNanos(NANOS));
    private static final Request PING = new Request("ping", "GET", "/ping", null);

    private final ServerSocket server;

    DialerTest() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    /** Sends the responses to the next client, and returns all that the client sends. */
    private CompletableFuture<String> serve(String responses) {
        return serve(server, responses);
    }

    private static CompletableFuture<String> serve(ServerSocket server, String responses) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Socket socket = server.accept();
                            InputStream in = socket.getInputStream()) {
                        socket.getOutputStream()
                                .write(responses.getBytes(StandardCharsets.ISO_8859_1));
                        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
                    } catch (IOException e) {
                        return e.toString();
                    }
                },
                task -> new Thread(task).start());
    }

    private Dialer dialer(String proxyUrlStart) {
        return new Dialer(
                CONNECTION,
                Map.of("http_proxy", proxyUrlStart + "127.0.0.1:" + server.getLocalPort()),
                host -> {
                    if (host.endsWith(".test")) {
                        throw new UnknownHostException(host);
                    }
                    return InetAddress.getAllByName(host);
                });
    }

    private static String ping(Dialer dialer, Endpoint endpoint) throws IOException {
        return new HttpExchange(CONNECTION, dialer).run(endpoint, PING, null, NANOS).body();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: several loopback addresses")
    void everyAddressOfANameIsTried() throws IOException {
        CompletableFuture<String> request = serve(OK);
        Dialer dialer =
                new Dialer(
                        CONNECTION,
                        Map.of(),
                        host ->
                                new InetAddress[] {
                                    InetAddress.getByName("127.0.0.9"), server.getInetAddress()
                                });
        assertEquals(
                "ok", ping(dialer, Endpoint.parseList("pd.test:" + server.getLocalPort()).get(0)));
        assertTrue(request.join().startsWith("GET /ping HTTP/1.1\r\nHost: pd.test:"));
    }

    @Test
    void anHttpProxyGetsTheWholeRequest() throws IOException {
        CompletableFuture<String> request = serve(OK).thenCompose(probe -> serve(OK));
        assertEquals("ok", ping(dialer("http://a:b%40@"), PD));
        assertTrue(
                request.join()
                        .startsWith(
                                "GET http://pd.test:2379/ping HTTP/1.1\r\nHost: pd.test:2379\r\n"
                                        + "Proxy-Authorization: Basic YTpiQA==\r\n"),
                request.join());
    }

    @Test
    void grpcGoesThroughATunnel() throws IOException {
        CompletableFuture<String> request = serve("HTTP/1.1 200 OK\r\n\r\nX");
        try (Socket socket = dialer("").open(PD, System.nanoTime() + NANOS, "h2")) {
            assertEquals('X', socket.getInputStream().read());
        }
        assertTrue(request.join().startsWith("CONNECT pd.test:2379 HTTP/1.1\r\n"));
    }

    @Test
    void aSocksProxyResolvesTheName() throws IOException {
        CompletableFuture<String> request = serve("\5\2" + "\1\0" + "\5\0\0\1\0\0\0\0\0\0" + OK);
        assertEquals("ok", ping(dialer("socks5://a:b@"), PD));
        assertTrue(
                request.join()
                        .startsWith(
                                "\5\2\0\2" + "\1\1a\1b" + "\5\1\0\3\7pd.test\tK" + "GET /ping "));
    }

    /** A status of 0 stands for a proxy that is down. */
    @ParameterizedTest
    @CsvSource({"http, 0", "socks5, 0", "http, 403", "http, 407", "http, 502"})
    void aWriteIsNotSentIfTheProxyCannotConnect(String scheme, int status) throws IOException {
        String proxy = scheme + "://a:secret@127.0.0.1:" + server.getLocalPort();
        InetAddress loopback = server.getInetAddress();
        Dialer dialer =
                new Dialer(
                        CONNECTION,
                        Map.of("HTTP_PROXY", proxy),
                        host -> new InetAddress[] {loopback});

        try (ServerSocket pd = new ServerSocket(0, 1, loopback)) {
            if (status == 0) {
                server.close();
            }
            CompletableFuture<String> proxied =
                    serve("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n");

            Endpoint endpoint = Endpoint.parseList("pd.test:" + pd.getLocalPort()).get(0);
            Request write = new Request("write", "POST", "/x", "{}");
            HttpExchange exchange = new HttpExchange(CONNECTION, dialer);
            TransportFailure failure =
                    TransportFailure.of(
                            assertThrows(
                                    IOException.class,
                                    () -> exchange.run(endpoint, write, null, NANOS)));
            assertFalse(failure.sent());
            assertTrue(failure.message().endsWith("add pd.test to NO_PROXY"), failure.message());
            assertFalse(failure.message().contains("secret"), failure.message());
            assertFalse(proxied.join().contains("POST"), proxied.join());
            pd.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, pd::accept, "a direct connection");
        }
    }

    /** {@code pdctl recover} takes "refused" to mean that the member is not running. */
    @Test
    void aProxyThatIsDownSaysNothingAboutPd() throws IOException {
        Dialer dialer = dialer("http://a:secret@");
        server.close();
        TransportFailure failure =
                TransportFailure.of(assertThrows(IOException.class, () -> ping(dialer, PD)));
        assertEquals(TransportFailure.Kind.OTHER, failure.kind());
        assertFalse(failure.sent());
        assertTrue(
                failure.message().matches("proxy 127.0.0.1:\\d+ \\(HTTP_PROXY\\): .*"),
                failure.message());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    http://pd.test:2379    | ''                | plain:80
                    https://pd.test:2379   | ''                | secure:8080
                    http://localhost:2379  | ''                |
                    http://127.1.2.3:2379  | ''                |
                    http://[::1]:2379      | ''                |
                    http://pd.test:2379    | *                 |
                    http://pd.test:2379    | a, TEST           |
                    http://pd.test:2379    | pd.test           |
                    http://pd.test:2379    | *.test            |
                    http://pd.test:2379    | .pd.test          | plain:80
                    http://pd.test:2379    | d.test            | plain:80
                    http://pd.test:2379    | pd.test:2379      |
                    http://pd.test:2379    | pd.test:80        | plain:80
                    http://10.1.2.3:2379   | 10.1.2.3          |
                    http://10.1.2.3:2379   | 10.0.0.0/15       |
                    http://10.1.2.3:2379   | 10.0.0.0/16,.2.3  | plain:80
                    http://[fd00::1]:2379  | fd00::/8          |
                    http://[fd00::1]:2379  | [fd00:0::1]:2379  |
                    """)
    void theVariablesChooseTheProxyAsInGo(String url, String noProxy, String expected) {
        ProxyServer proxy =
                ProxyRules.proxyFor(
                        Endpoint.parseList(url).get(0),
                        Map.of(
                                "HTTP_PROXY",
                                "plain",
                                "http_proxy",
                                "other",
                                "https_proxy",
                                "http://secure:8080/",
                                "no_proxy",
                                noProxy));
        assertEquals(
                expected,
                proxy == null ? null : proxy.address().host() + ":" + proxy.address().port());
    }
}
