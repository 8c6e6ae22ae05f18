package org.pdtoolkit.cluster.record;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;

/**
 * A bounded queue of asynchronous tasks, each of which starts when the previous one has completed.
 *
 * <p>Thread-safe; no method blocks. A task starts on the submitting thread, or on the thread that
 * completed its predecessor.
 */
public final class SerialQueue {
    private final int waitingMax;
    private final Deque<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private boolean running;

    public SerialQueue(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    /** Returns the result of the task, or fails with {@link #busy} if the queue is full. */
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(started -> task.get());
        // Return a copy of the future, so that a caller cannot start the next task early by
        // cancelling it.
        CompletableFuture<T> response = result.copy();
        synchronized (this) {
            if (waiting.size() >= waitingMax) {
                return CompletableFuture.failedFuture(busy());
            }
            waiting.add(() -> {
                turn.complete(null);
                return result;
            });
            if (running) {
                return response;
            }
            running = true;
        }
        drain();
        return response;
    }

    /** Returns the failure for a full queue, which clients see as "too many requests". */
    public static PlacementException busy() {
        return new PlacementException(
                PlacementError.STORE,
                "too many requests are waiting",
                new KvException(KvError.TOO_MANY_REQUESTS));
    }

    /**
     * Runs the waiting tasks. Loops instead of chaining callbacks, so that tasks that complete
     * immediately do not grow the stack.
     */
    private void drain() {
        for (Supplier<CompletableFuture<?>> task = poll(); task != null; task = poll()) {
            CompletableFuture<?> result = task.get();
            if (!result.isDone()) {
                result.whenComplete((value, failure) -> drain());
                return;
            }
        }
    }

    private synchronized Supplier<CompletableFuture<?>> poll() {
        running = !waiting.isEmpty();
        return waiting.poll();
    }
}
