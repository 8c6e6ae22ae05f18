package org.pdtoolkit.server.proxy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.MetricsPage;

/**
 * Handles the proxy's HTTP/1.1 requests. It serves its endpoint list and its metrics itself, and
 * forwards everything else to a member.
 *
 * <p>A read-only proxy refuses the writes that {@link WriteDetector} finds.
 *
 * <p>Thread-safe and non-blocking.
 */
final class ProxyApi implements HttpHandler {

    private final Endpoints endpoints;
    private final HttpForwarder forwarder;
    private final MetricRegistry metrics;
    private final Executor background;
    private final boolean readOnly;

    ProxyApi(
            Endpoints endpoints,
            HttpForwarder forwarder,
            MetricRegistry metrics,
            Executor background,
            boolean readOnly) {
        this.endpoints = endpoints;
        this.forwarder = forwarder;
        this.metrics = metrics;
        this.background = background;
        this.readOnly = readOnly;
    }

    @Override
    public CompletionStage<HttpReply> handle(HttpCall call) {
        boolean get = call.method().equals("GET");
        if (get && call.rawPath().equals("/v2/config/local/proxy")) {
            return CompletableFuture.completedFuture(ProxyReplies.text(200, endpointList()));
        }
        if (get && call.rawPath().equals("/metrics")) {
            return CompletableFuture.supplyAsync(
                    () -> MetricsPage.reply(call, metrics.scrape()), background);
        }
        if (!call.target().startsWith("/")) {
            return CompletableFuture.completedFuture(ProxyReplies.badRequest());
        }
        boolean read = !WriteDetector.writes(call);
        if (readOnly && !read) {
            return CompletableFuture.completedFuture(ProxyReplies.readOnly());
        }
        return forwarder.forward(call, read);
    }

    private String endpointList() {
        return endpoints.available().stream()
                .map(endpoint -> "\"" + endpoint + "\"")
                .collect(Collectors.joining(",", "{\"endpoints\":[", "]}\n"));
    }
}
