package org.pdtoolkit.net.member;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The connection to one destination. Keeps a {@link Link} while it works, and dials when a call
 * needs another.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MemberConnection implements AutoCloseable {
    /** The least time between two dials, which limits the load that retries cause. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A new call does not wait for a dial of this age, whose address may be out of date. */
    private static final long STALE_DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** HTTP uses other sockets, so it trusts a link's address only this long without a ping. */
    private static final Duration CONFIRMATION_AGE = Duration.ofSeconds(1);

    private final MemberDialer dialer;
    private final String purpose;
    private final boolean forwarding;

    /** The links that may still carry calls. */
    private final List<Link> opened = new ArrayList<>();

    /** The dials in progress, oldest first. The first success completes all of them. */
    private final Deque<CompletableFuture<Link>> dials = new ArrayDeque<>();

    private volatile Link current;
    private long lastDialNanos = System.nanoTime() - PAUSE_NANOS;
    private boolean closed;

    MemberConnection(MemberDialer dialer, String purpose, boolean forwarding) {
        this.dialer = dialer;
        this.purpose = purpose;
        this.forwarding = forwarding;
    }

    /** Returns a channel whose calls wait for the dial, and fail as UNAVAILABLE if that fails. */
    public Channel channel(Destination destination) {
        return new Channel() {
            @Override
            public <Q, A> ClientCall<Q, A> newCall(
                    MethodDescriptor<Q, A> method, CallOptions options) {
                CompletableFuture<Link> link = link(destination);
                return link.isDone() && !link.isCompletedExceptionally()
                        ? link.join().channel().newCall(method, options)
                        : WaitingCall.of(link.thenApply(Link::channel), method, options);
            }

            @Override
            public String authority() {
                return destination.name();
            }
        };
    }

    /** Returns a link on which the member has responded a moment ago. */
    CompletableFuture<Link> confirmedLink(Destination destination) {
        return link(destination)
                .thenCompose(link -> {
                    if (link.wasConfirmedWithin(CONFIRMATION_AGE)) {
                        return CompletableFuture.completedFuture(link);
                    }
                    return dialer.ping(link)
                            .thenApply(response -> {
                                link.confirm();
                                return link;
                            })
                            .exceptionallyCompose(failure -> {
                                link.channel().shutdown();
                                return link(destination);
                            });
                });
    }

    private boolean isUsable(Link link, Destination destination) {
        return link != null && link.isUp() && dialer.fits(link, destination);
    }

    private CompletableFuture<Link> link(Destination destination) {
        Link link = current;
        if (isUsable(link, destination)) {
            return CompletableFuture.completedFuture(link);
        }
        CompletableFuture<Link> dial = new CompletableFuture<>();
        long delayNanos;
        synchronized (this) {
            long now = System.nanoTime();
            if (closed) {
                return CompletableFuture.failedFuture(closedError());
            }
            if (current != link) {
                return CompletableFuture.completedFuture(current);
            }
            if (!dials.isEmpty() && now - lastDialNanos < STALE_DIAL_NANOS) {
                return dials.getLast();
            }
            delayNanos = Math.max(0, lastDialNanos + PAUSE_NANOS - now);
            lastDialNanos = now + delayNanos;
            dials.add(dial);
        }
        Executor start =
                delayNanos == 0
                        ? Runnable::run
                        : CompletableFuture.delayedExecutor(
                                delayNanos, TimeUnit.NANOSECONDS, Runnable::run);
        start.execute(() -> {
            CompletableFuture<?> unused =
                    dialer.dial(destination, forwarding)
                            .whenComplete((found, failure) -> {
                                if (failure == null) {
                                    onLink(dial, destination, found);
                                } else {
                                    onFailure(dial, destination, Status.fromThrowable(failure));
                                }
                            });
        });
        return dial;
    }

    private void onLink(CompletableFuture<Link> dial, Destination destination, Link link) {
        List<CompletableFuture<Link>> waiting = List.of();
        Link unneeded = link;
        synchronized (this) {
            if (dials.contains(dial)) {
                waiting = List.copyOf(dials);
                dials.clear();
                unneeded = current;
                current = link;
                opened.removeIf(old -> old.channel().isTerminated());
                opened.add(link);
            }
        }
        if (unneeded != null) {
            unneeded.channel().shutdown();
        }
        dialer.failures().onConnected(destination);
        waiting.forEach(one -> one.complete(link));
    }

    private void onFailure(CompletableFuture<Link> dial, Destination destination, Status status) {
        synchronized (this) {
            if (!dials.remove(dial)) {
                return;
            }
        }
        dialer.failures().onDialFailure(destination, purpose, LinkRace.reason(status));
        dial.completeExceptionally(status.asRuntimeException());
    }

    private static StatusRuntimeException closedError() {
        return Status.UNAVAILABLE.withDescription("the connection is closed").asRuntimeException();
    }

    /** Fails the calls in progress, and all later ones. */
    @Override
    public void close() {
        List<CompletableFuture<Link>> waiting;
        List<Link> links;
        synchronized (this) {
            closed = true;
            waiting = List.copyOf(dials);
            dials.clear();
            links = List.copyOf(opened);
        }
        links.forEach(link -> link.channel().shutdownNow());
        waiting.forEach(dial -> dial.completeExceptionally(closedError()));
    }
}
