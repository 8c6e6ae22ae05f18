package org.pdtoolkit.server.start.discovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests long polls that end without a change. */
class TokenUrlRegistryTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch over = new CountDownLatch(1);
    private HttpServer server;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
    }

    @AfterEach
    void close() {
        over.countDown();
        server.stop(0);
        threads.shutdownNow();
    }

    private interface Answer {
        void to(HttpExchange call) throws IOException, InterruptedException;
    }

    private TokenUrlRegistry registry(Duration patience, Answer answer) {
        server.createContext(
                "/",
                call -> {
                    try (call) {
                        answer.to(call);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        server.start();
        return new TokenUrlRegistry(
                URI.create("http://user:secret@127.0.0.1:" + server.getAddress().getPort() + "/t"),
                Optional.empty(),
                new TokenUrlRegistry.Timeouts(patience, patience));
    }

    @Test
    void anEmptyAnswerAfterAWhileMeansThatNothingHasChanged() {
        TokenUrlRegistry registry =
                registry(
                        Duration.ofSeconds(30),
                        call -> {
                            TimeUnit.MILLISECONDS.sleep(1_100);
                            call.sendResponseHeaders(200, -1);
                        });

        assertDoesNotThrow(() -> registry.awaitChange(7));
    }

    /**
     * An immediate empty response must be an error. Otherwise a server that always sends empty
     * responses would be polled in a tight loop.
     */
    @Test
    void anImmediateEmptyResponseIsAnError() {
        TokenUrlRegistry registry =
                registry(Duration.ofSeconds(30), call -> call.sendResponseHeaders(200, -1));

        assertThrows(RegistryUnavailableException.class, () -> registry.awaitChange(7));
        assertThrows(RegistryUnavailableException.class, registry::size);
    }

    @Test
    void anAnswerThatNeverEndsIsGivenUp() {
        TokenUrlRegistry registry =
                registry(
                        Duration.ofMillis(500),
                        call -> {
                            call.sendResponseHeaders(200, 1_000);
                            call.getResponseBody().write('{');
                            call.getResponseBody().flush();
                            over.await();
                        });

        assertThrows(RegistryUnavailableException.class, () -> registry.awaitChange(7));
    }

    @Test
    void anAnswerThatNeverBeginsIsGivenUp() {
        TokenUrlRegistry registry = registry(Duration.ofMillis(500), call -> over.await());

        RegistryUnavailableException trouble =
                assertThrows(RegistryUnavailableException.class, () -> registry.awaitChange(7));
        assertTrue(trouble.getMessage().contains("timed out"), trouble.getMessage());
    }

    @Test
    void whatIsAnsweredInTimeIsTaken() throws RegistryUnavailableException {
        byte[] body =
                "{\"node\":{\"key\":\"/t/_config/size\",\"value\":\"3\"}}"
                        .getBytes(StandardCharsets.UTF_8);
        TokenUrlRegistry registry =
                registry(
                        Duration.ofSeconds(30),
                        call -> {
                            call.sendResponseHeaders(200, body.length);
                            call.getResponseBody().write(body);
                        });

        assertEquals(Optional.of("3"), registry.size());
    }
}
