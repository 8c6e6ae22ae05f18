package org.pdtoolkit.server.start.discovery;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.impl.DefaultRedirectStrategy;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.server.start.discovery.KeysReply.Node;

/**
 * A registry at a token URL that serves the etcd v2 keys API (etcd v2 discovery). The keys are
 * {@code <url>/_config/size} and {@code <url>/<id>}; members are ordered by creation index.
 */
final class TokenUrlRegistry implements Registry {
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
    private final HttpSender client;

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
        // The protocol has no login, and the library rejects a URL with one.
        this.url = url.toString().replaceAll("/+$", "").replaceFirst("^(\\w+://)[^/@]*@", "$1");
        client =
                new HttpSender(
                        CONNECT_TIMEOUT,
                        HttpSender::systemTls,
                        builder -> {
                            builder.setRedirectStrategy(new NoDowngrade());
                            proxy.map(address ->
                                            HttpSender.target(
                                                    MemberUrl.of(address.toString()), null))
                                    .ifPresent(builder::setProxy);
                        });
    }

    /** Follows redirects, except from https to http. */
    private static final class NoDowngrade extends DefaultRedirectStrategy {
        @Override
        public boolean isRedirectAllowed(
                HttpHost from, HttpHost to, HttpRequest redirect, HttpContext context) {
            return from.getSchemeName().equals("http") || to.getSchemeName().equals("https");
        }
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
        ClassicHttpRequest request = request("PUT", "/" + entry.id() + "?prevExist=false");
        request.setEntity(
                new StringEntity(form, ContentType.create("application/x-www-form-urlencoded")));
        KeysReply reply;
        try {
            reply = send(request, timeouts.answer());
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
            reply = send(request("GET", query), timeouts.poll());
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
        return send(request("GET", path), timeouts.answer());
    }

    private ClassicHttpRequest request(String method, String path) {
        return new BasicClassicHttpRequest(method, URI.create(url + path));
    }

    private KeysReply send(ClassicHttpRequest request, Duration within)
            throws RegistryUnavailableException {
        HttpResult response;
        try {
            response = client.call(request, within, REPLY_BYTES_MAX);
        } catch (SocketTimeoutException e) {
            throw new RegistryUnavailableException(url + ": timed out", e);
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new NodeStartException("interrupted while waiting for discovery", e);
            }
            throw new RegistryUnavailableException(url + ": " + e, e);
        }
        if (response.status() >= 500) {
            throw new RegistryUnavailableException(url + ": HTTP " + response.status());
        }
        if (response.text().isBlank()) {
            throw new EmptyResponseException(url + ": empty response");
        }
        return KeysReply.parse(
                response.body(), response.header("X-Etcd-Index").map(Long::valueOf).orElse(0L));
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
