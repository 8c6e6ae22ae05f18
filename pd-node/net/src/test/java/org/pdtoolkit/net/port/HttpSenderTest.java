package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: several loopback addresses")
class HttpSenderTest {
    private static final HttpHandler ECHO =
            call ->
                    CompletableFuture.completedFuture(
                            HttpReply.of(200, "text/plain", call.target()));

    private final HttpSender client = TlsContexts.http(Optional.empty(), Await.LIMIT);

    @AfterEach
    void close() {
        client.close();
    }

    /** Sends a request to 127.0.0.2, under the name in the URL. */
    private static CompletableFuture<HttpResult> send(HttpSender client, String method, String url)
            throws IOException {
        ClassicHttpRequest request = HttpSender.request(method, "/a?b=%2F");
        HttpHost target = HttpSender.target(MemberUrl.of(url), InetAddress.getByName("127.0.0.2"));
        return client.send(target, request, Duration.ZERO, HttpResult::read);
    }

    private static CompletableFuture<HttpResult> post(HttpSender client, String url)
            throws IOException {
        return send(client, "POST", url);
    }

    private static ClientPort listen(int port, Optional<TlsFiles> tls) {
        return ClientPort.start(
                List.of(new InetSocketAddress("127.0.0.2", port)), tls, List.of(), ECHO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "tidb_pd_1", "pd1.example.com."})
    void aRequestGoesToTheGivenAddressWhateverItsName(String name) throws Exception {
        int number = Ports.free(1);
        String url = "http://" + name + ":" + number;
        try (ClientPort port = listen(number, Optional.empty())) {
            assertEquals("/a?b=%2F", post(client, url).get().text());
            assertEquals(1, port.openConnections());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "localhost"})
    void anIdleConnectionKeepsNoResponseBody(String host) throws Exception {
        int number = Ports.free(1);
        try (ClientPort port = listen(number, Optional.empty())) {
            WeakReference<byte[]> body =
                    new WeakReference<>(post(client, "http://" + host + ":" + number).get().body());

            Await.value(
                    "the collection of the body",
                    Duration.ofMillis(100),
                    () -> {
                        System.gc();
                        return body.refersTo(null);
                    },
                    collected -> collected);

            assertEquals(1, port.openConnections());
            Reference.reachabilityFence(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "localhost"})
    void cancellingARequestClosesItsConnection(String host) throws Exception {
        try (ServerSocket server =
                new ServerSocket(Ports.free(1), 1, InetAddress.getByName("127.0.0.2"))) {
            CompletableFuture<?> response =
                    post(client, "http://" + host + ":" + server.getLocalPort());
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(Await.MILLIS);
                assertEquals('P', connection.getInputStream().read());

                response.cancel(true);

                connection.getInputStream().readAllBytes();
                assertEquals(-1, connection.getInputStream().read());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void aServerThatHasRestartedGetsTheNextRequest(String method) throws Exception {
        int number = Ports.free(1);
        for (int start = 0; start < 3; start++) {
            try (ClientPort port = listen(number, Optional.empty())) {
                assertEquals(200, send(client, method, "http://pd:" + number).get().status());
                assertEquals(1, port.openConnections());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE"})
    void aWriteWithoutAResponseIsNotRepeated(String method) throws Exception {
        try (ServerSocket server =
                new ServerSocket(Ports.free(1), 1, InetAddress.getByName("127.0.0.2"))) {
            CompletableFuture<?> response =
                    send(client, method, "http://pd:" + server.getLocalPort());
            try (Socket connection = server.accept()) {
                connection.shutdownOutput();
                assertFalse(
                        HttpSender.wasNotSent(
                                assertThrows(ExecutionException.class, response::get)));
            }
        }
    }

    @Test
    void aNameWithoutAListenerFailsAsNotSent() throws IOException {
        CompletableFuture<?> response = post(client, "http://localhost:" + Ports.free(1));
        assertTrue(
                HttpSender.wasNotSent(
                        assertThrows(ExecutionException.class, response::get).getCause()));
    }

    @Test
    void theCertificateIsVerifiedAgainstTheName(@TempDir Path directory) throws Exception {
        assertEquals(200, postWithCertificateFor("localhost", directory));
        assertInstanceOf(
                SSLException.class,
                assertThrows(
                                ExecutionException.class,
                                () ->
                                        postWithCertificateFor(
                                                "other",
                                                Files.createDirectory(directory.resolve("other"))))
                        .getCause());
    }

    private static int postWithCertificateFor(String name, Path directory) throws Exception {
        X509Bundle authority = Certificates.authority("CN=authority");
        X509Bundle node =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=node")
                        .addSanDnsName(name)
                        .buildIssuedBy(authority);
        Optional<TlsFiles> tls =
                Optional.of(new Certificates(authority, node).files(directory, true));
        try (HttpSender client = TlsContexts.http(tls, Await.LIMIT);
                ClientPort port = listen(Ports.free(1), tls)) {
            return post(client, "https://localhost:" + port.addresses().get(0).getPort())
                    .get()
                    .status();
        }
    }
}
