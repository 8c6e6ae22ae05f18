package org.pdtoolkit.pdapi.http;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.pdtoolkit.net.port.EndToEndHeaders;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.tls.ClientUrls;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Proxies HTTP requests from a follower to the leader. The follower returns the leader's response
 * and never redirects the client.
 *
 * <p>If no leader is known, a v1 request waits, because an election is usually short; a v2 request
 * fails immediately. A request that another member has forwarded is not forwarded again. Every
 * request waits at a leader that a quorum has yet to confirm again, as after a pause.
 *
 * <p>Thread-safe and non-blocking.
 */
final class LeaderProxy {

    private static final long PAUSE_MILLIS = 50;
    private static final long WAIT_MILLIS_MAX = 3_000;

    /** Request headers that are not copied, because the HTTP client or this class sets them. */
    private static final Set<String> REPLACED_REQUEST_HEADERS =
            Set.of(
                    "accept-encoding",
                    "content-length",
                    "expect",
                    "host",
                    ForwardedChain.HEADER,
                    "x-forwarded-certificate-name",
                    "x-forwarded-for",
                    "x-forwarded-port");

    /** Response headers that are not copied, because this node sets them. */
    private static final Set<String> REPLACED_RESPONSE_HEADERS =
            Set.of(
                    "access-control-allow-headers",
                    "access-control-allow-methods",
                    "access-control-allow-origin",
                    "content-encoding",
                    "content-length",
                    "date");

    private final PdLeadership leadership;
    private final MemberClient client;
    private final String ownName;
    private final Retry retry;

    LeaderProxy(
            PdLeadership leadership,
            MemberClient client,
            String ownName,
            ScheduledExecutorService timer) {
        this.leadership = leadership;
        this.client = client;
        this.ownName = ownName;
        this.retry = new Retry(timer, PAUSE_MILLIS, WAIT_MILLIS_MAX);
    }

    /**
     * Forwards a request to the leader.
     *
     * @param local serves the request on this node, if it becomes the leader while the request
     *     waits
     */
    CompletionStage<HttpReply> forward(
            HttpCall call, boolean v2, Supplier<CompletionStage<HttpReply>> local) {
        return retry.call(() -> attempt(call, v2, local))
                .thenApply(answer -> answer.orElseGet(() -> refusal(call, v2)));
    }

    private static HttpReply refusal(HttpCall call, boolean v2) {
        if (call.field(Audit.REDIRECTOR).isPresent()) {
            return HttpResponses.middlewareError(v2, ErrorCatalogue.REDIRECT_TO_NOT_LEADER);
        }
        return HttpResponses.middlewareError(
                v2, v2 ? ErrorCatalogue.LEADER_NIL : ErrorCatalogue.REDIRECT_NO_LEADER);
    }

    private CompletionStage<Optional<HttpReply>> attempt(
            HttpCall call, boolean v2, Supplier<CompletionStage<HttpReply>> local) {
        if (leadership.serving()) {
            return local.get().thenApply(Optional::of);
        }
        if (leadership.promoted()) {
            return Retry.again();
        }
        if (call.field(Audit.REDIRECTOR).isPresent()) {
            return done(refusal(call, v2)).thenApply(Optional::of);
        }
        List<String> urls = leadership.leader().map(client::urlsOf).orElse(List.of());
        if (!urls.isEmpty()) {
            return send(call, urls, 0).thenApply(Optional::of);
        }
        return v2 ? done(refusal(call, true)).thenApply(Optional::of) : Retry.again();
    }

    private CompletionStage<HttpReply> send(HttpCall call, List<String> urls, int next) {
        if (next == urls.size()) {
            return done(HttpResponses.middlewareError(false, ErrorCatalogue.REDIRECT_FAILED));
        }
        CompletableFuture<HttpResponse<byte[]>> exchange;
        try {
            exchange = client.send(urls.get(next) + escapeTarget(call.target()), request(call));
        } catch (IllegalArgumentException unusable) {
            return send(call, urls, next + 1);
        }
        return exchange.handle(
                        (response, failure) ->
                                failure == null && !ClientUrls.isPlaintextRefusal(response)
                                        ? done(copy(response))
                                        : send(call, urls, next + 1))
                .thenCompose(reply -> reply);
    }

    private HttpRequest.Builder request(HttpCall call) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .method(
                                call.method(),
                                call.body().length == 0
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofByteArray(call.body()));
        for (HttpField field : EndToEndHeaders.of(call.fields(), REPLACED_REQUEST_HEADERS)) {
            request.header(field.name(), field.value());
        }
        if (call.client().getAddress() != null) {
            request.header("X-Forwarded-For", call.client().getAddress().getHostAddress());
        }
        if (!call.certificateName().isEmpty()) {
            request.header(Audit.FORWARDED_NAME, PdApi.headerValue(call.certificateName()));
        }
        return request.header("X-Forwarded-Port", String.valueOf(call.client().getPort()))
                .header(ForwardedChain.HEADER, ForwardedChain.of(call).headerValue())
                .header(Audit.REDIRECTOR, ownName);
    }

    private static HttpReply copy(HttpResponse<byte[]> response) {
        List<HttpField> fields = new ArrayList<>();
        response.headers()
                .map()
                .forEach(
                        (name, values) -> {
                            if (!name.startsWith(":")) {
                                values.forEach(value -> fields.add(new HttpField(name, value)));
                            }
                        });
        return new HttpReply(
                response.statusCode(),
                EndToEndHeaders.of(fields, REPLACED_RESPONSE_HEADERS),
                response.body());
    }

    /** Percent-encodes the characters that clients send but {@link URI} rejects. */
    static String escapeTarget(String target) {
        StringBuilder out = new StringBuilder(target.length());
        for (byte signed : target.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (signed & 0xff);
            boolean keep = c > ' ' && c < 0x7f && "\"<>\\^`{|}[]".indexOf(c) < 0;
            if (keep) {
                out.append(c);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(signed));
            }
        }
        return out.toString();
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }
}
