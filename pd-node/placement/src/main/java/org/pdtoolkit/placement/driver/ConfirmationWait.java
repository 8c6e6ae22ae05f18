package org.pdtoolkit.placement.driver;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;

/**
 * Holds the requests that were in progress when the leader's fence closed, as it does in a long
 * garbage collection. A quorum usually confirms the leader one round trip later (ADR 0002).
 *
 * <p>The APIs admit no new request while the fence is closed, which bounds the queue.
 */
final class ConfirmationWait {
    private static final long WAIT_NANOS = 1_000_000_000L;

    private record Waiter(ServingTerm term, long sinceNanos, CompletableFuture<Void> confirmed) {}

    private final TimeSource time;
    private final OwnerExecutor owner;
    private final Queue<Waiter> waiters = new ArrayDeque<>();

    ConfirmationWait(TimeSource time, OwnerExecutor owner) {
        this.time = time;
        this.owner = owner;
    }

    /**
     * Runs a request once the fence of a term holds. Fails with NOT_LEADER if the term or the wait
     * ends first. Thread-safe; a request that has waited runs on the "cluster" thread.
     *
     * @param term null if this member does not lead
     */
    <T> CompletableFuture<T> run(ServingTerm term, Supplier<CompletableFuture<T>> request) {
        if (term == null) {
            return CompletableFuture.failedFuture(notLeader());
        }
        if (term.serving()) {
            return request.get();
        }
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        CompletableFuture<T> result = confirmed.thenCompose(unused -> request.get());
        owner.execute(() -> {
            waiters.add(new Waiter(term, time.monotonicNanos(), confirmed));
            poll();
        });
        return result;
    }

    /** Runs or refuses the requests whose wait is over. Called on the "cluster" thread. */
    void poll() {
        while (!waiters.isEmpty()) {
            Waiter first = waiters.peek();
            if (first.term().serving()) {
                waiters.remove().confirmed().complete(null);
            } else if (first.term().term().ended()
                    || time.monotonicNanos() - first.sinceNanos() >= WAIT_NANOS) {
                waiters.remove().confirmed().completeExceptionally(notLeader());
            } else {
                return;
            }
        }
    }

    private static PlacementException notLeader() {
        return new PlacementException(PlacementError.NOT_LEADER, "not leader");
    }
}
