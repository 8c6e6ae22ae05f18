package org.pdtoolkit.server.pd.http;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.server.port.Outbound;
import org.pdtoolkit.server.tls.TlsContexts;
import org.pdtoolkit.server.tls.TlsFiles;

/**
 * Asks the client ports of other members over HTTP, with this node's certificate when TLS is on.
 *
 * <p>Thread: any; never blocks. The client behind it is built on first use: most nodes are asked
 * nothing for a while, and its classes cost start-up time.
 */
public final class MemberClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final Optional<TlsFiles> tls;
    private HttpClient client;

    /**
     * @param tls files of this node
     */
    public MemberClient(Optional<TlsFiles> tls) {
        this.tls = tls;
    }

    /**
     * Whether this member answers its ping at this client URL. Two members may advertise the same
     * URL; older ones do not say who they are. Never fails.
     */
    CompletableFuture<Boolean> ping(String name, String clientUrl) {
        HttpRequest.Builder request;
        try {
            request = HttpRequest.newBuilder(Outbound.http(clientUrl + PdApi.V1 + "/ping"));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(false);
        }
        return client().sendAsync(
                        request.timeout(PING_TIMEOUT).header(PdApi.ALLOW_FOLLOWER, "true").build(),
                        HttpResponse.BodyHandlers.discarding())
                // The request's own limit ends with the header of the answer.
                .orTimeout(PING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle(
                        (response, failure) ->
                                failure == null
                                        && response.statusCode() == 200
                                        && response.headers()
                                                .firstValue(PdApi.MEMBER_NAME)
                                                .map(PdApi.fieldText(name)::equals)
                                                .orElse(true));
    }

    CompletableFuture<HttpResponse<byte[]>> send(HttpRequest.Builder request) {
        return client().sendAsync(
                        request.timeout(REQUEST_TIMEOUT).build(),
                        HttpResponse.BodyHandlers.ofByteArray());
    }

    private synchronized HttpClient client() {
        if (client == null) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .followRedirects(HttpClient.Redirect.NEVER)
                            .connectTimeout(CONNECT_TIMEOUT);
            tls.ifPresent(files -> builder.sslContext(TlsContexts.calling(files)));
            client = builder.build();
        }
        return client;
    }
}
