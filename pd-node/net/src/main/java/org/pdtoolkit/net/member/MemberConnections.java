package org.pdtoolkit.net.member;

import io.grpc.Channel;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.HttpClientResponseHandler;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * The connections of one caller, one per destination, opened on first use. Callers do not share
 * connections, so that a region sync cannot delay a lease.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MemberConnections implements AutoCloseable {
    private final MemberDialer dialer;
    private final String purpose;
    private final boolean forwarding;
    private final Map<String, MemberConnection> connections = new ConcurrentHashMap<>();
    private final HttpSender http;
    private volatile boolean closed;

    MemberConnections(MemberDialer dialer, String purpose, boolean forwarding) {
        this.dialer = dialer;
        this.purpose = purpose;
        this.forwarding = forwarding;
        this.http = dialer.newHttpSender();
    }

    /** Returns a channel to a member of this process's cluster. */
    public Channel to(Member member) {
        return to(dialer.destination(member));
    }

    /** Returns a channel whose calls wait for the dial, and fail as UNAVAILABLE if that fails. */
    public Channel to(Destination destination) {
        return connection(destination).channel(destination);
    }

    /** Returns a connection that is not shared, and that the caller must close. */
    public MemberConnection dedicated() {
        return new MemberConnection(dialer, purpose, forwarding);
    }

    private MemberConnection connection(Destination destination) {
        MemberConnection connection =
                connections.computeIfAbsent(
                        destination.clusterId() + "/" + destination.key(), key -> dedicated());
        if (closed) {
            connection.close();
        }
        return connection;
    }

    /**
     * Sends an HTTP request once, to the address at which the destination was found. Redirects are
     * not followed. Cancelling the future cancels the request.
     *
     * @param readTimeout the limit for each read, or zero for none
     * @param handler reads the response on a virtual thread
     * @throws IllegalArgumentException if the path is malformed
     */
    public <T> CompletableFuture<T> send(
            Destination destination,
            ClassicHttpRequest request,
            Duration readTimeout,
            HttpClientResponseHandler<T> handler) {
        Objects.requireNonNull(URI.create("http://host" + request.getPath()));
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> unused =
                connection(destination)
                        .confirmedLink(destination)
                        .exceptionally(failure -> {
                            throw new CompletionException(
                                    new ConnectException(
                                            LinkRace.reason(Status.fromThrowable(failure))));
                        })
                        .thenCompose(link -> {
                            if (result.isDone()) {
                                return result;
                            }
                            CompletableFuture<T> exchange =
                                    http.send(
                                            HttpSender.target(
                                                    MemberUrl.of(link.url()), link.address()),
                                            request,
                                            readTimeout,
                                            handler);
                            CompletableFuture<?> unusedStage =
                                    result.whenComplete((response, failure) -> {
                                        if (failure != null) {
                                            exchange.cancel(true);
                                        }
                                    });
                            return exchange.whenComplete((response, failure) -> {
                                if (failure != null && HttpSender.wasNotSent(failure)) {
                                    link.channel().shutdown();
                                }
                            });
                        })
                        .whenComplete((response, failure) -> {
                            if (failure == null) {
                                result.complete(response);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        });
        return result;
    }

    /**
     * Like {@link #send}, for a whole response. The timeout applies until its head has arrived,
     * also to writing the request, and then to each read.
     */
    public CompletableFuture<HttpResult> sendWithin(
            Destination destination, ClassicHttpRequest request, Duration timeout) {
        CompletableFuture<Void> head = new CompletableFuture<>();
        CompletableFuture<HttpResult> exchange =
                send(
                        destination,
                        request,
                        timeout,
                        response -> {
                            head.complete(null);
                            return HttpResult.read(response);
                        });
        CompletableFuture<?> unused =
                exchange.whenComplete((result, failure) -> head.complete(null));
        CompletableFuture<?> unusedAlarm =
                head.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(late -> {
                            exchange.completeExceptionally(late);
                            return null;
                        });
        return exchange;
    }

    /** Records that a call, which the caller repeats by itself, has failed. */
    public void onCallFailure(Member member, Status status) {
        dialer.failures()
                .onCallFailure(dialer.destination(member), purpose, LinkRace.reason(status));
    }

    /** Records that a call for which {@link #onCallFailure} is used has succeeded. */
    public void onCallSuccess(Member member) {
        dialer.failures().onCallSuccess(dialer.destination(member), purpose);
    }

    @Override
    public void close() {
        closed = true;
        http.close();
        connections.values().forEach(MemberConnection::close);
    }
}
