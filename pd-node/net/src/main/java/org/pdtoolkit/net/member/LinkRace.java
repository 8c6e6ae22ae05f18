package org.pdtoolkit.net.member;

import io.grpc.Status;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pdtoolkit.net.errors.CauseChain;

/**
 * Tries several ways to a member, and keeps the first link. The next attempt starts when one fails,
 * or after a short delay, so that an address which drops packets costs little (RFC 8305).
 *
 * <p>Thread-safe and non-blocking.
 */
final class LinkRace {
    private static final int STAGGER_MILLIS = 250;

    /**
     * One way to the member.
     *
     * @param lastResort whether to wait until all earlier attempts have failed
     */
    record Attempt(Supplier<CompletableFuture<Link>> start, boolean lastResort) {}

    private final List<Attempt> attempts;
    private final CompletableFuture<Link> result = new CompletableFuture<>();
    private final SortedMap<Integer, Status> failures = new TreeMap<>();
    private int started;

    private LinkRace(List<Attempt> attempts) {
        this.attempts = attempts;
    }

    /** Returns the first link. Fails as UNAVAILABLE with the reasons of all attempts. */
    static CompletableFuture<Link> run(List<Attempt> attempts) {
        LinkRace race = new LinkRace(attempts);
        race.start(0);
        return race.result;
    }

    private void start(int index) {
        synchronized (this) {
            if (index != started
                    || index == attempts.size()
                    || result.isDone()
                    || (attempts.get(index).lastResort() && failures.size() < started)) {
                return;
            }
            started++;
        }
        CompletableFuture<Link> attempt =
                CompletableFuture.completedFuture(attempts.get(index))
                        .thenCompose(next -> next.start().get());
        CompletableFuture<?> unused =
                attempt.whenComplete((link, failure) -> {
                    if (failure != null) {
                        onFailure(index, Status.fromThrowable(failure));
                    } else if (!result.complete(link)) {
                        link.channel().shutdownNow();
                    }
                });
        if (!attempt.isDone() && index + 1 < attempts.size()) {
            CompletableFuture.delayedExecutor(STAGGER_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> start(index + 1));
        }
    }

    private void onFailure(int index, Status status) {
        List<Status> all;
        int next;
        synchronized (this) {
            failures.put(index, status);
            all = List.copyOf(failures.values());
            next = started;
        }
        if (all.size() < attempts.size()) {
            start(next);
            return;
        }
        String reasons =
                all.stream().map(LinkRace::reason).distinct().collect(Collectors.joining("; "));
        result.completeExceptionally(
                Status.UNAVAILABLE
                        .withDescription(reasons)
                        .withCause(all.get(0).getCause())
                        .asRuntimeException());
    }

    /** Returns the description, or the cause if gRPC's description is a generic one. */
    static String reason(Status status) {
        String description = status.getDescription();
        if (status.getCause() != null
                && (description == null
                        || description.startsWith("io exception")
                        || description.startsWith("ssl exception"))) {
            return CauseChain.describe(status.getCause());
        }
        return description == null ? status.getCode().name() : description;
    }
}
