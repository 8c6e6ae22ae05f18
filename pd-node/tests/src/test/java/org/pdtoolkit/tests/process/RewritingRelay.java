package org.pdtoolkit.tests.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** Relays GET requests to a member, and records them. It can hide routes and change responses. */
final class RewritingRelay implements AutoCloseable {
    private final TestHttp http = TestHttp.plain();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server = HttpServer.create(Ports.address(), 0);
    private final String member;
    private volatile RewritingRelay other = this;
    private volatile List<String> hidden = List.of();
    private volatile Map<String, UnaryOperator<String>> rewrites = Map.of();

    RewritingRelay(String memberUrl) throws IOException {
        member = memberUrl;
        server.createContext("/", this::forward);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the paths and queries since the last {@link #reset}. */
    List<String> requests() {
        return List.copyOf(requests);
    }

    /** Makes the member look like a server without the routes that have these endings. */
    void hide(List<String> routes) {
        hidden = routes;
    }

    /** Changes the responses of one route under /pd/api/v1, and of no other. */
    void rewrite(String route, UnaryOperator<String> body) {
        rewrites = Map.of("/pd/api/v1/" + route, body);
    }

    /** Makes the responses name the relay of another member too. */
    void pairWith(RewritingRelay relay) {
        other = relay;
    }

    void reset() {
        hidden = List.of();
        rewrites = Map.of();
        requests.clear();
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = exchange.getRequestURI().toString();
            String path = exchange.getRequestURI().getPath();
            requests.add(request);
            HttpResponse<String> response =
                    http.get(
                            member
                                    + (hidden.stream().anyMatch(path::endsWith)
                                            ? path + "-hidden"
                                            : request));
            // pdctl also calls the client URLs that the responses name.
            String text = response.body().replace(member, url()).replace(other.member, other.url());
            byte[] body =
                    rewrites.getOrDefault(path, UnaryOperator.identity())
                            .apply(text)
                            .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(response.statusCode(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
