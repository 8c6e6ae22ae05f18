package org.pdtoolkit.server.start.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.net.port.LazyHttpClient;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.server.start.discovery.KeysReply.Node;

/**
 * A registry at a token URL that serves the etcd v2 keys API (etcd v2 discovery). The keys are
 * {@code <url>/_config/size} and {@code <url>/<id>}; members are ordered by creation index.
 */
final class TokenUrlRegistry implements Registry {
    private static final Logger LOG = LogManager.getLogger(TokenUrlRegistry.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The minimum duration of a long poll. An empty response that arrives sooner is treated as an
     * error rather than as a poll timeout.
     */
    private static final long POLL_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private static final int REPLY_BYTES_MAX = 1 << 20;
    private static final int NO_SUCH_KEY = 100;
    private static final int KEY_EXISTS = 105;
    private static final int HISTORY_GONE = 401;

    /**
     * Timeouts for a whole response, including its body.
     *
     * @param poll the time after which a long poll is restarted, because its connection may be dead
     */
    record Timeouts(Duration answer, Duration poll) {
        static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(10), Duration.ofMinutes(5));
    }

    private final String url;
    private final Timeouts timeouts;
    private final LazyHttpClient client;

    /** Whether a registration request got no response and so may have succeeded. */
    private boolean unanswered;

    /**
     * Creates a registry with the default timeouts.
     *
     * @param proxy the HTTP proxy to use, if any
     */
    TokenUrlRegistry(URI url, Optional<URI> proxy) {
        this(url, proxy, Timeouts.DEFAULT);
    }

    TokenUrlRegistry(URI url, Optional<URI> proxy, Timeouts timeouts) {
        this.timeouts = timeouts;
        this.url = url.toString().replaceAll("/+$", "");
        client =
                new LazyHttpClient(
                        CONNECT_TIMEOUT,
                        builder -> {
                            builder.followRedirects(HttpClient.Redirect.NORMAL);
                            proxy.map(TokenUrlRegistry::selector).ifPresent(builder::proxy);
                        });
    }

    private static ProxySelector selector(URI proxy) {
        return ProxySelector.of(
                new InetSocketAddress(MemberUrl.of(proxy.toString()).host(), proxy.getPort()));
    }

    @Override
    public Optional<String> size() throws RegistryUnavailableException {
        KeysReply reply = get("/_config/size");
        if (reply.errorCode() == NO_SUCH_KEY) {
            return Optional.empty();
        }
        return Optional.of(reply.nodeOrThrow().value());
    }

    @Override
    public Listing list() throws RegistryUnavailableException {
        KeysReply reply = get("");
        List<Entry> entries =
                reply.nodeOrThrow().children().stream()
                        .filter(node -> !lastPart(node.key()).equals("_config"))
                        .sorted(Comparator.comparingLong(Node::createdIndex))
                        .map(node -> new Entry(lastPart(node.key()), node.value()))
                        .toList();
        return new Listing(reply.index(), entries);
    }

    @Override
    public void register(Entry entry) throws RegistryUnavailableException {
        String form = "value=" + URLEncoder.encode(entry.text(), StandardCharsets.UTF_8);
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .PUT(HttpRequest.BodyPublishers.ofString(form));
        KeysReply reply;
        try {
            reply = send("/" + entry.id() + "?prevExist=false", request, timeouts.answer());
        } catch (RegistryUnavailableException e) {
            unanswered = true;
            throw e;
        }
        if (reply.errorCode() != KEY_EXISTS) {
            reply.nodeOrThrow();
        } else if (!unanswered) {
            throw DiscoveryProtocol.failure(
                    "discovery: found duplicate id",
                    entry.id()
                            + " is already registered: another node has the same peer URLs, or"
                            + " this node has lost its data; use a new token");
        }
    }

    @Override
    public void awaitChange(long index) throws RegistryUnavailableException {
        String query = "?wait=true&recursive=true&waitIndex=" + (index + 1);
        long begin = System.nanoTime();
        KeysReply reply;
        try {
            reply = send(query, HttpRequest.newBuilder(), timeouts.poll());
        } catch (EmptyResponseException e) {
            // Servers and load balancers end an idle long poll with an empty response, so treat it
            // as an error only if it came too quickly.
            if (System.nanoTime() - begin < POLL_NANOS_MIN) {
                throw e;
            }
            return;
        }
        if (reply.errorCode() != HISTORY_GONE) {
            reply.nodeOrThrow();
        }
    }

    private KeysReply get(String path) throws RegistryUnavailableException {
        return send(path, HttpRequest.newBuilder(), timeouts.answer());
    }

    private KeysReply send(String path, HttpRequest.Builder request, Duration within)
            throws RegistryUnavailableException {
        CompletableFuture<HttpResponse<InputStream>> exchange =
                client.send(url + path, request, HttpResponse.BodyHandlers.ofInputStream());
        // Enforce a timeout on the body too, because the HTTP client's own timeout covers only the
        // headers.
        CompletableFuture.delayedExecutor(within.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> abort(exchange));
        try {
            HttpResponse<InputStream> response = exchange.get();
            byte[] body;
            try (InputStream in = response.body()) {
                body = in.readNBytes(REPLY_BYTES_MAX);
            }
            if (response.statusCode() >= 500) {
                throw new RegistryUnavailableException(url + ": HTTP " + response.statusCode());
            }
            if (new String(body, StandardCharsets.UTF_8).isBlank()) {
                throw new EmptyResponseException(url + ": empty response");
            }
            return KeysReply.parse(
                    body, response.headers().firstValueAsLong("X-Etcd-Index").orElse(0));
        } catch (CancellationException e) {
            throw new RegistryUnavailableException(url + ": timed out", e);
        } catch (IOException e) {
            throw new RegistryUnavailableException(url + ": " + e, e);
        } catch (ExecutionException e) {
            boolean tooLate = e.getCause() instanceof CancellationException;
            throw new RegistryUnavailableException(
                    url + ": " + (tooLate ? "timed out" : e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("interrupted while waiting for discovery", e);
        }
    }

    private static void abort(CompletableFuture<HttpResponse<InputStream>> exchange) {
        if (exchange.cancel(true) || exchange.isCompletedExceptionally()) {
            return;
        }
        try {
            // Close the body on timeout. This makes a blocked read fail, and has no effect if the
            // body has already been read.
            exchange.join().body().close();
        } catch (IOException e) {
            LOG.debug("cannot close a discovery response that timed out", e);
        }
    }

    private static String lastPart(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    @Override
    public void close() {
        client.close();
    }

    /** Thrown for a response with an empty body. */
    private static final class EmptyResponseException extends RegistryUnavailableException {
        private static final long serialVersionUID = 1;

        EmptyResponseException(String message) {
            super(message);
        }
    }
}
