package org.pdtoolkit.net.port;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Creates the JDK's HTTP/1.1 client on first use, because loading its classes would slow down
 * start-up. Redirects are not followed unless the options say so.
 *
 * <p>Thread-safe. The first call of {@link #get} blocks while the client is created.
 */
public final class LazyHttpClient {
    private final Duration connectTimeout;
    private final Consumer<HttpClient.Builder> options;
    private HttpClient client;

    /**
     * Stores the settings for the client.
     *
     * @param options sets further options, such as the TLS context; runs on first use
     */
    public LazyHttpClient(Duration connectTimeout, Consumer<HttpClient.Builder> options) {
        this.connectTimeout = connectTimeout;
        this.options = options;
    }

    public synchronized HttpClient get() {
        if (client == null) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .connectTimeout(connectTimeout);
            options.accept(builder);
            client = builder.build();
        }
        return client;
    }
}
