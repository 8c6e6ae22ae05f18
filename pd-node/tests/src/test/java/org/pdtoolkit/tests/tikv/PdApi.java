package org.pdtoolkit.tests.tikv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;

/** Calls the HTTP API of the current leader, and retries while there is none. */
final class PdApi {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final PdEndpoints members;
    private final TestHttp http = TestHttp.plain();

    PdApi(PdEndpoints members) {
        this.members = members;
    }

    JsonNode get(String path) {
        try {
            return JSON.readTree(call("GET", path, ""));
        } catch (IOException e) {
            throw new AssertionError("the response to GET " + path + " is not JSON", e);
        }
    }

    /** Returns the body of the first response with status 200. */
    String call(String method, String path, String body) {
        AtomicReference<String> response = new AtomicReference<>();
        Await.until(
                "status 200 for " + method + " " + path,
                RETRY_TIMEOUT,
                () -> {
                    String leader = members.awaitServingLeader();
                    send(method, leader + "/pd/api/v1" + path, body).ifPresent(response::set);
                    return response.get() != null;
                });
        return response.get();
    }

    /** Sends one request to any server; returns the body if the status is 200. */
    Optional<String> send(String method, String url, String body) {
        try {
            HttpResponse<String> response =
                    http.send(TestHttp.request(method, url, body).timeout(REQUEST_TIMEOUT));
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }
}
