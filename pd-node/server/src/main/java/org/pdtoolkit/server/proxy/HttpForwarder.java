package org.pdtoolkit.server.proxy;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.net.errors.CauseChain;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.server.proxy.Endpoints.Endpoint;

/**
 * Forwards an HTTP/1.1 request to the first reachable member and returns the response unchanged.
 *
 * <p>If the connection fails, nothing has been sent and the next member is tried. After a later
 * failure only reads are retried; a write is never sent twice, unless the member has declined it
 * with 421 as meant for another member, or with 503 after it has left the cluster.
 *
 * <p>Thread-safe and non-blocking.
 */
final class HttpForwarder {
    private static final Logger LOG = LogManager.getLogger(HttpForwarder.class);

    /** Responses with a Content-Length up to this size are buffered; all others are streamed. */
    private static final long WHOLE_BYTES_MAX = 1 << 20;

    private static final int MISDIRECTED = 421;
    private static final int UNAVAILABLE = 503;

    private final Endpoints endpoints;
    private final ProxySettings.Times times;
    private final ScheduledExecutorService timer;
    private final MemberConnections members;

    /** A response body, either buffered or streamed. */
    private record Body(byte[] whole, Optional<Flow.Publisher<List<ByteBuffer>>> stream) {}

    /**
     * Creates a forwarder.
     *
     * @param timer the executor for read and write timeouts, which runs only short tasks
     */
    HttpForwarder(
            Endpoints endpoints,
            ProxySettings.Times times,
            MemberConnections members,
            ScheduledExecutorService timer) {
        this.endpoints = endpoints;
        this.times = times;
        this.members = members;
        this.timer = timer;
    }

    /**
     * Forwards a request.
     *
     * @param repeatable whether the request may be retried after it has been sent
     */
    CompletionStage<HttpReply> forward(HttpCall call, boolean repeatable) {
        List<Endpoint> candidates = endpoints.available();
        if (candidates.isEmpty()) {
            return CompletableFuture.completedFuture(ProxyReplies.noEndpoint());
        }
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        attempt(call, repeatable, candidates, 0, reply);
        return reply;
    }

    private void attempt(
            HttpCall call,
            boolean repeatable,
            List<Endpoint> candidates,
            int index,
            CompletableFuture<HttpReply> reply) {
        if (index == candidates.size()) {
            reply.complete(ProxyReplies.noResponse(candidates.size()));
            return;
        }
        Endpoint endpoint = candidates.get(index);
        CompletableFuture<HttpResponse<Body>> exchange;
        try {
            exchange = send(call, endpoint);
        } catch (IllegalArgumentException unusable) {
            LOG.debug("cannot forward an invalid request", unusable);
            reply.complete(ProxyReplies.badRequest());
            return;
        }
        call.disconnected().thenRun(() -> exchange.cancel(true));
        exchange.whenComplete((response, failure) -> {
            if (failure == null && needsAnotherMember(response) && index + 1 < candidates.size()) {
                attempt(call, repeatable, candidates, index + 1, reply);
                return;
            }
            if (failure == null) {
                reply.complete(reply(response));
                return;
            }
            Throwable cause = KvException.unwrapped(failure);
            if (call.disconnected().toCompletableFuture().isDone()) {
                reply.completeExceptionally(cause);
                return;
            }
            LOG.warn("cannot reach member {}: {}", endpoint, CauseChain.describe(cause));
            endpoints.markFailed(endpoint);
            if (repeatable || MemberConnections.wasNotSent(cause)) {
                attempt(call, repeatable, candidates, index + 1, reply);
            } else {
                reply.complete(ProxyReplies.noResponse(index + 1));
            }
        });
    }

    private static boolean needsAnotherMember(HttpResponse<Body> response) {
        return response.statusCode() == MISDIRECTED
                || (response.statusCode() == UNAVAILABLE
                        && response.headers().firstValue(MemberState.HEADER).isPresent());
    }

    private CompletableFuture<HttpResponse<Body>> send(HttpCall call, Endpoint endpoint) {
        HttpRequest.Builder request = HttpRequest.newBuilder();
        if (!times.read().isZero()) {
            request.timeout(times.read().plus(times.dial()).plus(times.write()));
        }
        for (HttpField field : ForwardedHeaders.request(call)) {
            request.header(field.name(), field.value());
        }
        WriteTimeoutPublisher body = new WriteTimeoutPublisher(call.body());
        request.method(
                call.method(),
                call.body().length == 0 ? HttpRequest.BodyPublishers.noBody() : body);
        CompletableFuture<HttpResponse<Body>> exchange =
                members.send(
                        endpoints.destination(List.of(endpoint)),
                        call.target(),
                        request,
                        this::body);
        body.watch(timer, times.write(), () -> exchange.cancel(true));
        return exchange;
    }

    private HttpResponse.BodySubscriber<Body> body(HttpResponse.ResponseInfo head) {
        OptionalLong length = head.headers().firstValueAsLong("content-length");
        HttpResponse.BodySubscriber<Body> subscriber =
                length.isPresent() && length.getAsLong() <= WHOLE_BYTES_MAX
                        ? BodySubscribers.mapping(
                                BodySubscribers.ofByteArray(),
                                whole -> new Body(whole, Optional.empty()))
                        : BodySubscribers.mapping(
                                BodySubscribers.ofPublisher(),
                                stream -> new Body(new byte[0], Optional.of(stream)));
        return times.read().isZero()
                ? subscriber
                : new ReadTimeoutSubscriber<>(subscriber, timer, times.read());
    }

    private static HttpReply reply(HttpResponse<Body> response) {
        List<HttpField> fields = new ArrayList<>();
        response.headers()
                .map()
                .forEach((name, values) ->
                        values.forEach(value -> fields.add(new HttpField(name, value))));
        Body body = response.body();
        return new HttpReply(
                response.statusCode(),
                ForwardedHeaders.response(fields),
                body.whole(),
                body.stream());
    }
}
