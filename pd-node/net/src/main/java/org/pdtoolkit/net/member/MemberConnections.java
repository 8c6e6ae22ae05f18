package org.pdtoolkit.net.member;

import io.grpc.Channel;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLHandshakeException;
import org.pdtoolkit.kv.group.Member;

/**
 * The connections of one caller, one per destination, opened on first use. Callers do not share
 * connections, so that a region sync cannot delay a lease.
 *
 * <p>Thread-safe and non-blocking, except that the first HTTP request creates the JDK's client.
 */
public final class MemberConnections implements AutoCloseable {
    private final MemberDialer dialer;
    private final String purpose;
    private final boolean forwarding;
    private final Map<String, MemberConnection> connections = new ConcurrentHashMap<>();
    private volatile boolean closed;

    MemberConnections(MemberDialer dialer, String purpose, boolean forwarding) {
        this.dialer = dialer;
        this.purpose = purpose;
        this.forwarding = forwarding;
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

    /** Creates the HTTP client now, so that the first request does not block. */
    public void prepareHttp() {
        dialer.http().prepare();
    }

    /** Sends an HTTP request to a member of this process's cluster. */
    public <T> CompletableFuture<HttpResponse<T>> send(
            Member member,
            String target,
            HttpRequest.Builder request,
            HttpResponse.BodyHandler<T> body) {
        return send(dialer.destination(member), target, request, body);
    }

    /**
     * Sends an HTTP request once, to the address at which the destination was found. Redirects are
     * not followed. Cancelling the future cancels the request.
     *
     * @param target the path and the query
     * @throws IllegalArgumentException if the target is malformed
     */
    public <T> CompletableFuture<HttpResponse<T>> send(
            Destination destination,
            String target,
            HttpRequest.Builder request,
            HttpResponse.BodyHandler<T> body) {
        Objects.requireNonNull(URI.create("http://host" + target));
        prepareHttp();
        CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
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
                            CompletableFuture<HttpResponse<T>> exchange =
                                    dialer.http()
                                            .sendTo(
                                                    link.address(),
                                                    link.url() + target,
                                                    request,
                                                    body);
                            CompletableFuture<?> unusedStage =
                                    result.whenComplete((response, failure) -> {
                                        if (failure != null) {
                                            exchange.cancel(true);
                                        }
                                    });
                            return exchange.whenComplete((response, failure) -> {
                                if (failure != null && wasNotSent(failure)) {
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

    /** Returns whether a request failed before it was sent, in the dial or in a handshake. */
    public static boolean wasNotSent(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof HttpConnectTimeoutException
                    || cause instanceof SSLHandshakeException) {
                return true;
            }
        }
        return false;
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
        connections.values().forEach(MemberConnection::close);
    }
}
