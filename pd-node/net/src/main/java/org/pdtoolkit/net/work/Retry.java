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
 * Repeats an attempt until it has an answer or the time is up: the way to wait for a leader.
 *
 * <p>Thread: any; never blocks. Attempts after the first begin on the timer.
 */
public record Retry(ScheduledExecutorService timer, long pauseMillis, long limitMillis) {
    /**
     * @param attempt completes empty to be repeated; a failure ends the attempts
     * @return empty when the time is up; fails with STOPPED when the node stops first
     */
    public <T> CompletableFuture<Optional<T>> ask(Supplier<CompletionStage<Optional<T>>> attempt) {
        CompletableFuture<Optional<T>> answer = new CompletableFuture<>();
        run(attempt, answer, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis));
        return answer;
    }

    /** What an attempt returns to be repeated. */
    public static <T> CompletionStage<Optional<T>> again() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private <T> void run(
            Supplier<CompletionStage<Optional<T>>> attempt,
            CompletableFuture<Optional<T>> answer,
            long deadlineNanos) {
        CompletableFuture.completedFuture(attempt)
                .thenCompose(Supplier::get)
                .whenComplete(
                        (value, failure) -> {
                            if (failure != null) {
                                answer.completeExceptionally(KvException.unwrapped(failure));
                            } else if (value.isPresent()
                                    || System.nanoTime() - deadlineNanos >= 0) {
                                answer.complete(value);
                            } else {
                                later(() -> run(attempt, answer, deadlineNanos), answer);
                            }
                        });
    }

    private void later(Runnable next, CompletableFuture<?> answer) {
        try {
            timer.schedule(next, pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            answer.completeExceptionally(new KvException(KvError.STOPPED));
        }
    }
}
