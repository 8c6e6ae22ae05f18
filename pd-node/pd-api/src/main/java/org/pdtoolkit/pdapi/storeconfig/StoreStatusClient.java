package org.pdtoolkit.pdapi.storeconfig;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pdtoolkit.net.port.LazyHttpClient;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/** Sends HTTP requests to stores, with this node's certificate if TLS is enabled. Thread-safe. */
public final class StoreStatusClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final Optional<TlsFiles> tls;
    private final LazyHttpClient client;

    public StoreStatusClient(Optional<TlsFiles> tls) {
        this.tls = tls;
        client =
                new LazyHttpClient(CONNECT_TIMEOUT, builder -> TlsContexts.configure(builder, tls));
    }

    /**
     * Sends a GET request, blocks, and returns the body of a 200 response.
     *
     * @param target the host, port and path; the scheme depends on whether this node uses TLS
     * @param timeout the limit for the whole exchange, including the body
     * @throws IOException on any other status, a timeout, or a body larger than {@code bytesMax}
     */
    byte[] get(String target, Duration timeout, int bytesMax)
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
