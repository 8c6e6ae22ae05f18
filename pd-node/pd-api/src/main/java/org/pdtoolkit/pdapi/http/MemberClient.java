package org.pdtoolkit.pdapi.http;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.port.LazyHttpClient;
import org.pdtoolkit.net.tls.ClientUrls;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Sends HTTP requests to other members and to stores, with this node's certificate if TLS is
 * enabled. Redirects are not followed.
 *
 * <p>Thread-safe. Only {@link #get} blocks.
 */
public final class MemberClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final Optional<TlsFiles> tls;
    private final LazyHttpClient client;

    /**
     * Creates a client.
     *
     * @param tls this node's TLS files
     */
    public MemberClient(Optional<TlsFiles> tls) {
        this.tls = tls;
        client =
                new LazyHttpClient(CONNECT_TIMEOUT, builder -> TlsContexts.configure(builder, tls));
    }

    /** Returns the URLs at which to call a member, in order. */
    public List<String> urlsOf(Member member) {
        return ClientUrls.inCallOrder(member.clientUrls(), tls);
    }

    /**
     * Returns whether the named member responds to a ping at this client URL, and reports no
     * damage. The name in the response is compared, because two members may advertise the same URL;
     * older versions send no name. The future never fails.
     */
    public CompletableFuture<Boolean> ping(String name, String clientUrl) {
        CompletableFuture<HttpResponse<Void>> exchange;
        try {
            exchange =
                    client.send(
                            clientUrl + PdApi.V1 + "/ping",
                            HttpRequest.newBuilder()
                                    .timeout(PING_TIMEOUT)
                                    .header(PdApi.ALLOW_FOLLOWER, "true"),
                            HttpResponse.BodyHandlers.discarding());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(false);
        }
        // The copy times out, so that the exchange still finds an address for the next ping.
        return exchange.copy()
                // Apply a timeout to the whole exchange, because HttpRequest's timeout covers only
                // the wait for the response headers.
                .orTimeout(PING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle(
                        (response, failure) ->
                                failure == null
                                        && response.statusCode() == 200
                                        && response.headers()
                                                .firstValue(ClusterEndpoints.STORAGE_DAMAGED)
                                                .isEmpty()
                                        && response.headers()
                                                .firstValue(PdApi.MEMBER_NAME)
                                                .map(PdApi.headerValue(name)::equals)
                                                .orElse(true));
    }

    CompletableFuture<HttpResponse<byte[]>> send(String url, HttpRequest.Builder request) {
        return client.send(
                url, request.timeout(REQUEST_TIMEOUT), HttpResponse.BodyHandlers.ofByteArray());
    }

    /**
     * Sends a GET request, blocks, and returns the body of a 200 response.
     *
     * @param target the host, port and path; the scheme depends on whether this node uses TLS
     * @param timeout the limit for the whole exchange, including the body
     * @throws IOException on any other status, a timeout, or a body larger than {@code bytesMax}
     */
    public byte[] get(String target, Duration timeout, int bytesMax)
            throws IOException, InterruptedException {
        String url = (tls.isPresent() ? "https://" : "http://") + target;
        CompletableFuture<HttpResponse<byte[]>> exchange =
                client.send(url, HttpRequest.newBuilder(), head -> new LimitedBody(bytesMax));
        try {
            HttpResponse<byte[]> response = exchange.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (response.statusCode() != 200) {
                throw new IOException("HTTP status " + response.statusCode() + ", expected 200");
            }
            return response.body();
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().toString(), e);
        } finally {
            // Close the connection if the exchange has not completed.
            exchange.cancel(true);
        }
    }
}
