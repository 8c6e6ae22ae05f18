package org.pdtoolkit.tests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import javax.net.ssl.SSLContext;

/**
 * The HTTP client of the tests. A request times out after {@link Await#LIMIT} by default. If no
 * response arrives, the methods throw an {@link UncheckedIOException} that names the request.
 *
 * <p>Thread-safe.
 */
public record TestHttp(HttpClient client) {
    /** Returns a client that speaks HTTP/1.1 in plaintext. */
    public static TestHttp plain() {
        return new TestHttp(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
    }

    /** Returns a client that speaks HTTP/1.1, over TLS if the URL asks for it. */
    public static TestHttp tls(SSLContext context) {
        return new TestHttp(
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(context)
                        .build());
    }

    /** Starts a request, for a caller that adds a timeout or sends it asynchronously. */
    public static HttpRequest.Builder request(String method, String url, String body) {
        return HttpRequest.newBuilder(URI.create(url))
                .timeout(Await.LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    public HttpResponse<String> get(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)).timeout(Await.LIMIT));
    }

    /**
     * Sends a request.
     *
     * @param headers names and values in turn
     */
    public HttpResponse<String> send(String method, String url, String body, String... headers) {
        HttpRequest.Builder request = request(method, url, body);
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    /** Sends a request that was started with {@link #request}. */
    public HttpResponse<String> send(HttpRequest.Builder builder) {
        HttpRequest request = builder.build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(request + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + request, e);
        }
    }

    /** Returns the status and the body, separated by a space, or 0 and the transport's error. */
    public String outcome(String method, String url, String body, String... headers) {
        try {
            HttpResponse<String> response = send(method, url, body, headers);
            return response.statusCode() + " " + response.body();
        } catch (UncheckedIOException e) {
            return "0 " + e.getCause();
        }
    }
}
