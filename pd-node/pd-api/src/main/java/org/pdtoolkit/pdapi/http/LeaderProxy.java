package org.pdtoolkit.pdapi.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.port.EndToEndHeaders;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Runs an HTTP request on the PD leader. A follower returns the leader's response and never
 * redirects the client.
 *
 * <p>A request waits for a leader that serves, because an election is usually short. It is repeated
 * only if it is a read, or has certainly not run (ADR 0030). A request that another member has
 * forwarded is not forwarded again: that member repeats it.
 *
 * <p>Thread-safe and non-blocking.
 */
final class LeaderProxy {

    private static final long PAUSE_MILLIS = 50;
    private static final long WAIT_MILLIS_MAX = 3_000;
    private static final long LEADER_CHECK_MILLIS = 250;
    private static final int NOT_LEADER_BYTES_MAX = 200;

    /** The routes that change the leader, and so must not wait for themselves. */
    private static final String LEADER_ROUTES = PdApi.V1 + "/leader/";

    /** A DELETE under this path removes a member, and may change the leader too. */
    private static final String MEMBER_ROUTES = PdApi.V1 + "/members/";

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
            Set.of("content-encoding", "content-length", "date");

    private final PdLeadership leadership;
    private final WriteDrain writes;
    private final MemberClient client;
    private final String ownName;
    private final long memberId;
    private final Retry retry;
    private final ScheduledExecutorService timer;

    LeaderProxy(
            PdLeadership leadership,
            WriteDrain writes,
            MemberClient client,
            String ownName,
            long memberId,
            ScheduledExecutorService timer) {
        this.memberId = memberId;
        this.timer = timer;
        this.leadership = leadership;
        this.writes = writes;
        this.client = client;
        this.ownName = ownName;
        this.retry = new Retry(timer, PAUSE_MILLIS, WAIT_MILLIS_MAX);
    }

    /**
     * Serves a request on this node if it leads, and forwards it otherwise.
     *
     * @param local serves the request on this node
     */
    CompletionStage<HttpReply> forward(
            HttpCall call,
            String path,
            boolean needsRegions,
            Supplier<CompletionStage<HttpReply>> local) {
        Exchange exchange = new Exchange(call, path, needsRegions, local);
        return retry.call(exchange::attempt)
                .thenApply(answer -> answer.orElseGet(exchange::refusal));
    }

    /** The attempts for one request. Each completes with nothing to be repeated. */
    private final class Exchange {
        private final HttpCall call;
        private final String path;
        private final boolean needsRegions;
        private final Supplier<CompletionStage<HttpReply>> local;

        /** Why the leader did not serve the latest forwarded attempt, or null. */
        private volatile HttpReply failure;

        Exchange(
                HttpCall call,
                String path,
                boolean needsRegions,
                Supplier<CompletionStage<HttpReply>> local) {
            this.call = call;
            this.path = path;
            this.needsRegions = needsRegions;
            this.local = local;
        }

        private boolean serves() {
            return needsRegions ? leadership.serving() : leadership.servingWithoutRegions();
        }

        private boolean leads() {
            return needsRegions ? leadership.promoted() : leadership.promotedWithoutRegions();
        }

        HttpReply refusal() {
            boolean v2 = path.startsWith(Router.V2_ROOT);
            if (call.field(Audit.REDIRECTOR).isPresent()) {
                return HttpResponses.middlewareError(v2, ErrorCatalogue.REDIRECT_TO_NOT_LEADER);
            }
            return failure != null
                    ? failure
                    : HttpResponses.middlewareError(
                            v2, v2 ? ErrorCatalogue.LEADER_NIL : ErrorCatalogue.REDIRECT_NO_LEADER);
        }

        CompletionStage<Optional<HttpReply>> attempt() {
            failure = null;
            if (serves()) {
                return serve();
            }
            if (leads()) {
                return Retry.again();
            }
            if (call.field(Audit.REDIRECTOR).isPresent()) {
                return done(refusal());
            }
            return switch (leadership.memberState().actionFor(MemberState.Call.LEADER_HTTP)) {
                case SERVE, EXEMPT ->
                        leadership
                                .leader()
                                .filter(leader -> !leader.clientUrls().isEmpty())
                                .map(leader ->
                                        untilReplaced(
                                                leader.clientUrls(),
                                                send(client.destination(leader), true)))
                                .orElseGet(Retry::again);
                // This member learns of no further leader, so it acts like a proxy.
                case FORWARD ->
                        client.anyOtherVoter(leadership.members(), memberId)
                                .filter(others -> !ForwardedChain.of(call).isFull())
                                .map(others -> send(others, false))
                                .orElseGet(() -> done(refusal()));
                case REFUSE, EVICT -> done(refusal());
            };
        }

        /** Repeats a read once another member leads, because the old leader may hang. */
        private CompletionStage<Optional<HttpReply>> untilReplaced(
                List<String> leader, CompletionStage<Optional<HttpReply>> sent) {
            if (!isRead()) {
                return sent;
            }
            CompletableFuture<Optional<HttpReply>> first = new CompletableFuture<>();
            CompletionStage<Optional<HttpReply>> unused =
                    sent.whenComplete((reply, error) -> {
                        if (error == null) {
                            first.complete(reply);
                        } else {
                            first.completeExceptionally(error);
                        }
                    });
            watch(leader, first);
            return first;
        }

        private void watch(List<String> leader, CompletableFuture<Optional<HttpReply>> first) {
            Runnable check =
                    () -> {
                        if (first.isDone()) {
                            return;
                        }
                        if (leadership
                                .leader()
                                .filter(now -> !now.clientUrls().equals(leader))
                                .isEmpty()) {
                            watch(leader, first);
                            return;
                        }
                        CompletionStage<Void> unused =
                                attempt()
                                        .thenAccept(reply -> {
                                            if (reply.isPresent()) {
                                                first.complete(reply);
                                            } else {
                                                watch(leader, first);
                                            }
                                        });
                    };
            try {
                ScheduledFuture<?> next =
                        timer.schedule(check, LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                CompletionStage<?> unused =
                        first.whenComplete((reply, error) -> next.cancel(false));
            } catch (RejectedExecutionException e) {
                // The member is stopping, and the first attempt decides.
            }
        }

        private CompletionStage<Optional<HttpReply>> serve() {
            if (isRead()) {
                return local.get().thenApply(reply -> Optional.of(reply).filter(this::isValid));
            }
            if (path.startsWith(LEADER_ROUTES)
                    || (path.startsWith(MEMBER_ROUTES) && call.method().equals("DELETE"))) {
                return local.get().thenApply(Optional::of);
            }
            if (!writes.tryEnter()) {
                return Retry.again();
            }
            // Check again: a whole transfer may have passed since the first check.
            return CompletableFuture.completedFuture(serves())
                    .thenCompose(serving ->
                            serving
                                    ? local.get().thenApply(Optional::of)
                                    : Retry.<HttpReply>again())
                    .whenComplete((reply, error) -> writes.leave());
        }

        /**
         * A member that has stepped down meanwhile may have read an empty cluster. A streamed
         * response has its snapshot already, and must be consumed.
         */
        private boolean isValid(HttpReply reply) {
            return leads() || reply.stream().isPresent();
        }

        private boolean isRead() {
            return call.method().equals("GET") || call.method().equals("HEAD");
        }

        private CompletionStage<Optional<HttpReply>> send(Destination member, boolean isLeader) {
            CompletableFuture<HttpResult> exchange;
            try {
                ClassicHttpRequest request = request(call);
                if (isLeader) {
                    request.addHeader(Audit.REDIRECTOR, ownName);
                }
                exchange = client.send(member, request);
            } catch (IllegalArgumentException unusable) {
                return done(notForwarded());
            }
            return exchange.handle(
                            (response, error) -> error == null ? accept(response) : onError(error))
                    .thenCompose(reply -> reply);
        }

        private CompletionStage<Optional<HttpReply>> onError(Throwable error) {
            if (!isRead() && !HttpSender.wasNotSent(error)) {
                return done(notForwarded());
            }
            failure = notForwarded();
            return Retry.again();
        }

        private CompletionStage<Optional<HttpReply>> accept(HttpResult response) {
            if (!isNotLeader(response)) {
                return done(copy(response));
            }
            failure = copy(response);
            return Retry.again();
        }
    }

    private static HttpReply notForwarded() {
        return HttpResponses.middlewareError(false, ErrorCatalogue.REDIRECT_FAILED);
    }

    /** Returns whether a member has refused a forwarded request, without running it. */
    private static boolean isNotLeader(HttpResult response) {
        return response.status() == ErrorCatalogue.REDIRECT_TO_NOT_LEADER.httpStatus()
                && response.body().length < NOT_LEADER_BYTES_MAX
                && response.text()
                        .replace("\"", "")
                        .strip()
                        .equals(ErrorCatalogue.REDIRECT_TO_NOT_LEADER.namedText());
    }

    private ClassicHttpRequest request(HttpCall call) {
        ClassicHttpRequest request = HttpSender.request(call.method(), escapeTarget(call.target()));
        if (call.body().length > 0) {
            request.setEntity(new ByteArrayEntity(call.body(), null));
        }
        for (HttpField field : EndToEndHeaders.of(call.fields(), REPLACED_REQUEST_HEADERS)) {
            request.addHeader(field.name(), field.value());
        }
        if (call.client().getAddress() != null) {
            request.addHeader("X-Forwarded-For", call.client().getAddress().getHostAddress());
        }
        if (!call.certificateName().isEmpty()) {
            request.addHeader(Audit.FORWARDED_NAME, PdApi.headerValue(call.certificateName()));
        }
        request.addHeader("X-Forwarded-Port", String.valueOf(call.client().getPort()));
        request.addHeader(ForwardedChain.HEADER, ForwardedChain.of(call).headerValue());
        return request;
    }

    private static HttpReply copy(HttpResult response) {
        return new HttpReply(
                response.status(),
                EndToEndHeaders.of(HttpField.of(response.head()), REPLACED_RESPONSE_HEADERS),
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

    private static CompletionStage<Optional<HttpReply>> done(HttpReply reply) {
        return CompletableFuture.completedFuture(Optional.of(reply));
    }
}
