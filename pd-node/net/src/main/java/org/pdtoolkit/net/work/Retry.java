package org.pdtoolkit.net.work;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/**
 * Retries an operation until it returns a result or times out. Used to wait for a leader.
 *
 * <p>Thread-safe and non-blocking. Retries start on the timer thread.
 */
public record Retry(ScheduledExecutorService timer, long pauseMillis, long limitMillis) {
    /**
     * Runs {@code attempt} until it returns a value.
     *
     * @param attempt completes with empty to be retried; a failure stops the retries
     * @return the value, or empty on timeout; fails with STOPPED if the node stops first
     */
    public <T> CompletableFuture<Optional<T>> call(Supplier<CompletionStage<Optional<T>>> attempt) {
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        run(attempt, result, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis));
        return result;
    }

    /** Returns the result with which an attempt requests a retry. */
    public static <T> CompletionStage<Optional<T>> again() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private <T> void run(
            Supplier<CompletionStage<Optional<T>>> attempt,
            CompletableFuture<Optional<T>> result,
            long deadlineNanos) {
        CompletableFuture.completedFuture(attempt)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(KvException.unwrapped(failure));
                    } else if (value.isPresent() || System.nanoTime() - deadlineNanos >= 0) {
                        result.complete(value);
                    } else {
                        later(() -> run(attempt, result, deadlineNanos), result);
                    }
                });
    }

    private void later(Runnable next, CompletableFuture<?> result) {
        try {
            timer.schedule(next, pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            result.completeExceptionally(new KvException(KvError.STOPPED));
        }
    }
}
