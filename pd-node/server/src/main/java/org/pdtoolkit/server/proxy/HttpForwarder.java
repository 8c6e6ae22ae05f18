package org.pdtoolkit.server.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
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

    private static final int CHUNK_BYTES = 64 << 10;

    private static final int MISDIRECTED = 421;
    private static final int UNAVAILABLE = 503;

    private final Endpoints endpoints;
    private final ProxySettings.Times times;
    private final ScheduledExecutorService timer;
    private final MemberConnections members;

    /**
     * Creates a forwarder.
     *
     * @param timer the executor for write timeouts, which runs only short tasks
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
        boolean last = index + 1 == candidates.size();
        CompletableFuture<Boolean> exchange;
        try {
            exchange =
                    members.send(
                            endpoints.destination(List.of(endpoint)),
                            request(call),
                            times.read(),
                            response ->
                                    (last || !needsAnotherMember(response))
                                            && pass(response, reply));
        } catch (IllegalArgumentException unusable) {
            LOG.debug("cannot forward an invalid request", unusable);
            reply.complete(ProxyReplies.badRequest());
            return;
        }
        call.disconnected().thenRun(() -> exchange.cancel(true));
        exchange.whenComplete((passed, failure) -> {
            if (reply.isDone()) {
                return;
            }
            if (failure == null) {
                attempt(call, repeatable, candidates, index + 1, reply);
                return;
            }
            Throwable cause = KvException.unwrapped(failure);
            if (call.disconnected().toCompletableFuture().isDone()) {
                reply.completeExceptionally(cause);
                return;
            }
            if (cause instanceof IllegalArgumentException) {
                // The request is at fault, so the member must stay available to other clients.
                reply.complete(ProxyReplies.badRequest());
                return;
            }
            LOG.warn("cannot reach member {}: {}", endpoint, CauseChain.describe(cause));
            endpoints.markFailed(endpoint);
            if (repeatable || HttpSender.wasNotSent(cause)) {
                attempt(call, repeatable, candidates, index + 1, reply);
            } else {
                reply.complete(ProxyReplies.noResponse(index + 1));
            }
        });
    }

    private static boolean needsAnotherMember(HttpResponse response) {
        return response.getCode() == MISDIRECTED
                || (response.getCode() == UNAVAILABLE
                        && response.containsHeader(MemberState.HEADER));
    }

    private ClassicHttpRequest request(HttpCall call) {
        ClassicHttpRequest request = HttpSender.request(call.method(), call.target());
        ForwardedHeaders.request(call)
                .forEach(field -> request.addHeader(field.name(), field.value()));
        if (call.body().length > 0) {
            request.setEntity(
                    new EntityTemplate(
                            call.body().length, null, null, out -> write(call.body(), out)));
        }
        return request;
    }

    /** Fails if the member accepts no chunk within the write timeout, which sockets lack. */
    private void write(byte[] body, OutputStream out) throws IOException {
        for (int at = 0; at < body.length; at += CHUNK_BYTES) {
            Future<?> alarm =
                    timer.schedule(
                            Thread.currentThread()::interrupt,
                            times.write().toMillis(),
                            TimeUnit.MILLISECONDS);
            try {
                out.write(body, at, Math.min(CHUNK_BYTES, body.length - at));
            } finally {
                alarm.cancel(false);
            }
        }
    }

    /** Completes the reply, and returns true when its body has been passed on. */
    private static boolean pass(ClassicHttpResponse response, CompletableFuture<HttpReply> reply)
            throws IOException {
        List<HttpField> fields = ForwardedHeaders.response(HttpField.of(response));
        long length = response.getEntity() == null ? 0 : response.getEntity().getContentLength();
        if (length >= 0 && length <= WHOLE_BYTES_MAX) {
            reply.complete(
                    new HttpReply(response.getCode(), fields, HttpResult.read(response).body()));
        } else {
            InputStream content = response.getEntity().getContent();
            RelayedBody body = new RelayedBody();
            reply.complete(HttpReply.streamed(response.getCode(), fields, body));
            body.copy(content);
        }
        return true;
    }
}
