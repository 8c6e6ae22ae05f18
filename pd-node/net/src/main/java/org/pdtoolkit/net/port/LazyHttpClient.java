package org.pdtoolkit.net.port;

import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.units.DnsNames;

/**
 * The JDK's HTTP/1.1 client, created on first use because loading its classes would slow down
 * start-up. Redirects are not followed unless the options say so.
 *
 * <p>The JDK connects only to the first address of a host name, and rejects names such as {@code
 * tidb_pd_1} or, under TLS, {@code pd1.example.com.}. This class reaches the other addresses by
 * putting them into the URL. The name stays in the Host header, and in the TLS server name, against
 * which the certificate is verified.
 *
 * <p>Thread-safe. The first request blocks while the client is created.
 */
public final class LazyHttpClient {
    private static final Pattern URL =
            Pattern.compile("(https?://)(\\[[^]]*]|[^:/?]+)(:\\d+)?([/?].*)?");

    static {
        // Takes effect only before the JDK's client is first used.
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host");
    }

    private final Duration connectTimeout;
    private final Consumer<HttpClient.Builder> options;

    /** The clients by their fixed TLS server name, which is empty if the URL supplies it. */
    private final Map<String, HttpClient> clients = new HashMap<>();

    /** The address that last responded, by host and port. It is tried first. */
    private final Map<String, InetAddress> working = new ConcurrentHashMap<>();

    /**
     * Stores the settings for the client.
     *
     * @param options sets further options, such as the TLS context; runs on first use
     */
    public LazyHttpClient(Duration connectTimeout, Consumer<HttpClient.Builder> options) {
        this.connectTimeout = connectTimeout;
        this.options = options;
    }

    /**
     * Sends a request to the first address of the URL's host that accepts a connection. Cancelling
     * the future closes the connection.
     *
     * @throws IllegalArgumentException if the URL is malformed
     */
    public <T> CompletableFuture<HttpResponse<T>> send(
            String url, HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
        return send(url, request, body, InetAddress::getAllByName);
    }

    /** Creates the client now, so that the first request does not block. */
    public void prepare() {
        client("");
    }

    /** Cancels the requests in progress and closes the connections, without waiting. */
    public synchronized void close() {
        clients.values().forEach(HttpClient::shutdownNow);
    }

    /** Looks up the addresses of a host. */
    interface HostResolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    <T> CompletableFuture<HttpResponse<T>> send(
            String url,
            HttpRequest.Builder request,
            HttpResponse.BodyHandler<T> body,
            HostResolver names) {
        URI uri = URI.create(url);
        Matcher parts = URL.matcher(url);
        HttpClient client = client("");
        if (!parts.matches() || isLiteral(parts.group(2)) || client.proxy().isPresent()) {
            return DetachedResponse.send(client, request.uri(uri).build(), body);
        }
        Exchange<T> exchange = new Exchange<>(uri, parts.group(2), request, body);
        Outbound.LOOKUPS.execute(() -> exchange.start(names), exchange.result);
        return exchange.result;
    }

    /**
     * Sends a request to one address of the URL's host. Cancelling the future closes the
     * connection.
     *
     * @throws IllegalArgumentException if the URL is malformed
     */
    public <T> CompletableFuture<HttpResponse<T>> sendTo(
            InetAddress address,
            String url,
            HttpRequest.Builder request,
            HttpResponse.BodyHandler<T> body) {
        URI uri = URI.create(url);
        Matcher parts = URL.matcher(url);
        HttpClient plain = client("");
        if (!parts.matches() || isLiteral(parts.group(2))) {
            return DetachedResponse.send(plain, request.copy().uri(uri).build(), body);
        }
        String literal = address.getHostAddress();
        HttpRequest.Builder addressed =
                request.copy()
                        .uri(
                                URI.create(
                                        parts.group(1)
                                                + (literal.contains(":")
                                                        ? "[" + literal + "]"
                                                        : literal)
                                                + url.substring(parts.end(2))));
        try {
            addressed.setHeader("Host", uri.getRawAuthority());
        } catch (IllegalArgumentException restricted) {
            // The JDK's client was used before this class. Only --host-whitelist needs the name.
        }
        return DetachedResponse.send(
                uri.getScheme().equals("https") ? client(parts.group(2)) : plain,
                addressed.build(),
                body);
    }

    private static boolean isLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || host.startsWith("[");
    }

    /** Returns whether the JDK's client accepts the host name of a URL. */
    private static boolean isUsable(URI uri) {
        String host = uri.getHost();
        return host != null
                && (!uri.getScheme().equals("https")
                        || (!host.endsWith(".") && !DnsNames.isRejectedByJdk(host)));
    }

    private synchronized HttpClient client(String serverName) {
        return clients.computeIfAbsent(
                serverName,
                name -> {
                    HttpClient.Builder builder =
                            HttpClient.newBuilder()
                                    .version(HttpClient.Version.HTTP_1_1)
                                    .connectTimeout(connectTimeout);
                    options.accept(builder);
                    if (!name.isEmpty()) {
                        HttpClient plain = clients.get("");
                        SSLParameters parameters = plain.sslParameters();
                        if (!DnsNames.isRejectedByJdk(name)) {
                            parameters.setServerNames(
                                    List.of(new SNIHostName(DnsNames.withoutFinalDot(name))));
                        }
                        builder.sslParameters(parameters)
                                .sslContext(TlsContexts.forHost(plain.sslContext(), name));
                    }
                    return builder.build();
                });
    }

    /** One request to a host name. Its attempts run one after the other. */
    private final class Exchange<T> {
        final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
        private final URI uri;
        private final String host;
        private final HttpRequest.Builder request;
        private final HttpResponse.BodyHandler<T> body;
        private final List<InetAddress> untried = new ArrayList<>();

        /** The address that the JDK chooses for the name. */
        private InetAddress first;

        Exchange(
                URI uri,
                String host,
                HttpRequest.Builder request,
                HttpResponse.BodyHandler<T> body) {
            this.uri = uri;
            this.host = host;
            this.request = request;
            this.body = body;
        }

        void start(HostResolver names) {
            try {
                untried.addAll(List.of(names.addresses(host)));
            } catch (UnknownHostException e) {
                result.completeExceptionally(
                        new ConnectException("unknown host " + host).initCause(e));
                return;
            }
            first = untried.get(0);
            InetAddress known = working.get(uri.getRawAuthority());
            if (untried.remove(known)) {
                untried.add(0, known);
            }
            tryNext();
        }

        private void tryNext() {
            InetAddress address = untried.remove(0);
            CompletableFuture<HttpResponse<T>> attempt;
            try {
                attempt =
                        address.equals(first) && isUsable(uri)
                                ? DetachedResponse.send(
                                        client(""), request.copy().uri(uri).build(), body)
                                : sendTo(address, uri.toString(), request, body);
            } catch (IllegalArgumentException e) {
                result.completeExceptionally(e);
                return;
            }
            result.whenComplete((response, failure) -> {
                if (failure != null) {
                    attempt.cancel(true);
                }
            });
            attempt.whenComplete((response, failure) -> {
                if (failure == null) {
                    working.put(uri.getRawAuthority(), address);
                    result.complete(response);
                } else if (nothingWasSent(failure) && !untried.isEmpty() && !result.isDone()) {
                    tryNext();
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }
    }

    /** Returns whether a request failed because no connection could be opened. */
    static boolean nothingWasSent(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        return cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
    }
}
