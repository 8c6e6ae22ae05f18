package org.pdtoolkit.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.CloseableHttpResponse;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.Method;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.io.HttpClientResponseHandler;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * Apache HttpClient with this project's TLS, on one virtual thread for each request. It tries every
 * address of a host, unless the target names one, and never sends a write twice.
 *
 * <p>Thread-safe. No class of the library's client is loaded before the first request.
 */
public final class HttpSender implements AutoCloseable {
    private static final TimeValue IDLE_MAX = TimeValue.ofSeconds(30);

    /** The attribute of a request that has passed the library's checks. */
    private static final String ACCEPTED = "accepted";

    private final DnsResolver names;
    private final Duration connectTimeout;
    private final Supplier<SSLSocketFactory> tls;
    private final Consumer<HttpClientBuilder> options;

    /** The clients, by whether they send reads. */
    private final Map<Boolean, CloseableHttpClient> clients = new HashMap<>();

    private volatile boolean closed;

    /** Creates a sender that follows no redirect. {@code tls} is called for each handshake. */
    public HttpSender(Duration connectTimeout, Supplier<SSLSocketFactory> tls) {
        this(
                connectTimeout,
                tls,
                builder ->
                        builder.disableRedirectHandling()
                                .setRoutePlanner(new DefaultRoutePlanner(null)));
    }

    public HttpSender(
            Duration connectTimeout,
            Supplier<SSLSocketFactory> tls,
            Consumer<HttpClientBuilder> options) {
        this(connectTimeout, tls, options, SystemDefaultDnsResolver.INSTANCE);
    }

    HttpSender(
            Duration connectTimeout,
            Supplier<SSLSocketFactory> tls,
            Consumer<HttpClientBuilder> options,
            DnsResolver names) {
        this.names = names;
        this.connectTimeout = connectTimeout;
        this.tls = tls;
        this.options = options;
    }

    /** Returns the target for a URL's host and port, at one address or, if that is null, at any. */
    public static HttpHost target(MemberUrl url, InetAddress address) {
        return new HttpHost(
                url.scheme(), address, url.host().replaceAll("[\\[\\]]", ""), url.port());
    }

    /** Returns a request for a path and query, which are sent as they are. */
    public static ClassicHttpRequest request(String method, String path) {
        return new BasicClassicHttpRequest(method, (HttpHost) null, path);
    }

    /** Returns the factory that verifies servers with the system's trust store. */
    public static SSLSocketFactory systemTls() {
        return (SSLSocketFactory) SSLSocketFactory.getDefault();
    }

    /**
     * Sends a request without blocking. If the caller fails or cancels the future, the connection
     * is closed. The future fails with {@link IllegalArgumentException} if HTTP forbids the
     * request, as it does a TRACE with a body.
     *
     * @param readTimeout the limit for each read, or zero for none
     * @param handler reads the response, and may block
     */
    public <T> CompletableFuture<T> send(
            HttpHost target,
            ClassicHttpRequest request,
            Duration readTimeout,
            HttpClientResponseHandler<T> handler) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread =
                Thread.startVirtualThread(() -> {
                    try {
                        result.complete(exchange(target, request, readTimeout, handler));
                    } catch (IOException | RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                });
        CompletableFuture<T> unused =
                result.whenComplete((value, failure) -> {
                    if (failure != null && thread != Thread.currentThread()) {
                        // This closes the socket on which a virtual thread waits.
                        thread.interrupt();
                    }
                });
        return result;
    }

    /**
     * Sends a request to its absolute URL, and blocks until the whole response has arrived or the
     * time is over.
     */
    public HttpResult call(ClassicHttpRequest request, Duration timeout, int bytesMax)
            throws IOException {
        CompletableFuture<HttpResult> result =
                send(null, request, Duration.ZERO, response -> HttpResult.read(response, bytesMax));
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("timed out after " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            result.cancel(true);
        }
    }

    /** Returns whether a request failed before it was sent, in the dial or in a handshake. */
    public static boolean wasNotSent(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof ConnectTimeoutException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException
                    || cause instanceof SSLHandshakeException) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #send}, but on the calling thread. */
    public <T> T exchange(
            HttpHost target,
            ClassicHttpRequest request,
            Duration readTimeout,
            HttpClientResponseHandler<T> handler)
            throws IOException {
        HttpClientContext context = HttpClientContext.create();
        context.setRequestConfig(
                RequestConfig.custom()
                        .setResponseTimeout(Timeout.of(readTimeout))
                        .setConnectionKeepAlive(IDLE_MAX)
                        .setAuthenticationEnabled(false)
                        .setProtocolUpgradeEnabled(false)
                        .build());
        boolean read =
                Method.GET.isSame(request.getMethod()) || Method.HEAD.isSame(request.getMethod());
        ClassicHttpResponse response;
        try {
            response = client(read).executeOpen(target, request, context);
        } catch (ClientProtocolException | IllegalStateException e) {
            if (context.getAttribute(ACCEPTED) == null && !closed) {
                throw new IllegalArgumentException("invalid request: " + e.getMessage(), e);
            }
            throw e;
        } catch (NoHttpResponseException e) {
            if (!read) {
                throw e;
            }
            // The server may have closed the idle connection. Those of writes are checked first.
            response = client(false).executeOpen(target, request, context);
        }
        try {
            return handler.handleResponse(response);
        } catch (HttpException e) {
            throw new IOException(e);
        } finally {
            // A body that was read to its end has already returned the connection to the pool.
            CloseableHttpResponse.adapt(response).close(CloseMode.IMMEDIATE);
        }
    }

    private synchronized CloseableHttpClient client(boolean forReads) throws ConnectException {
        if (closed) {
            throw new ConnectException("the HTTP client is closed");
        }
        return clients.computeIfAbsent(forReads, this::create);
    }

    private CloseableHttpClient create(boolean forReads) {
        ConnectionConfig connections =
                ConnectionConfig.custom()
                        .setConnectTimeout(Timeout.of(connectTimeout))
                        // Checking a pooled connection takes a millisecond.
                        .setValidateAfterInactivity(TimeValue.ofSeconds(forReads ? 1 : 0))
                        .build();
        HttpClientBuilder builder =
                HttpClientBuilder.create()
                        .setConnectionManager(
                                PoolingHttpClientConnectionManagerBuilder.create()
                                        .setDefaultConnectionConfig(connections)
                                        .setDnsResolver(names)
                                        .setTlsSocketStrategy(
                                                (socket, host, port, attachment, context) ->
                                                        handshake(socket, host, port))
                                        .setMaxConnTotal(Integer.MAX_VALUE)
                                        .setMaxConnPerRoute(Integer.MAX_VALUE)
                                        .build())
                        .addRequestInterceptorLast(
                                (request, entity, context) -> context.setAttribute(ACCEPTED, true))
                        .evictExpiredConnections()
                        .disableAutomaticRetries()
                        .disableAuthCaching()
                        .disableConnectionState()
                        .disableContentCompression()
                        .disableCookieManagement();
        options.accept(builder);
        return builder.build();
    }

    /** Adds TLS with host name verification, which Java's TLS sockets skip by default. */
    public static SSLSocket secure(Socket plain, String host, int port, SSLSocketFactory tls)
            throws IOException {
        SSLSocket socket = (SSLSocket) tls.createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    private SSLSocket handshake(Socket plain, String host, int port) throws IOException {
        try {
            SSLSocket socket = secure(plain, host, port, tls.get());
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            throw new SSLHandshakeException(e.getMessage(), e);
        }
    }

    /** Closes all connections, also those of requests in progress. */
    @Override
    public synchronized void close() {
        closed = true;
        clients.values().forEach(client -> client.close(CloseMode.IMMEDIATE));
    }
}
