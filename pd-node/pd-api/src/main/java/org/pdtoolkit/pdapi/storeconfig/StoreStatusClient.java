package org.pdtoolkit.pdapi.storeconfig;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/** Sends HTTP requests to stores, with this node's certificate if TLS is enabled. Thread-safe. */
public final class StoreStatusClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final Optional<TlsFiles> tls;

    public StoreStatusClient(Optional<TlsFiles> tls) {
        this.tls = tls;
    }

    /**
     * Sends a GET request, blocks, and returns the body of a 200 response.
     *
     * @param target the host, port and path; the scheme depends on whether this node uses TLS
     * @param timeout the limit for the whole exchange, including the body
     * @throws IOException on any other status, a timeout, or a body larger than {@code bytesMax}
     */
    byte[] get(String target, Duration timeout, int bytesMax) throws IOException {
        URI url = URI.create((tls.isPresent() ? "https://" : "http://") + target);
        try (HttpSender sender = TlsContexts.http(tls, CONNECT_TIMEOUT)) {
            HttpResult response =
                    sender.call(new BasicClassicHttpRequest("GET", url), timeout, bytesMax);
            if (response.status() != 200) {
                throw new IOException("HTTP status " + response.status() + ", expected 200");
            }
            return response.body();
        }
    }
}
