package org.pdtoolkit.tests.tikv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.tests.process.LocalCluster;
import org.pdtoolkit.tests.support.Await;

/** Calls the HTTP API of the current leader, and retries while there is none. */
final class PdApi {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalCluster cluster;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    PdApi(LocalCluster cluster) {
        this.cluster = cluster;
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
                    String leader = cluster.clientUrl(cluster.awaitLeader(RETRY_TIMEOUT));
                    send(method, leader + "/pd/api/v1" + path, body).ifPresent(response::set);
                    return response.get() != null;
                });
        return response.get();
    }

    /** Sends one request to any server; returns the body if the status is 200. */
    Optional<String> send(String method, String url, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(REQUEST_TIMEOUT)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try {
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
