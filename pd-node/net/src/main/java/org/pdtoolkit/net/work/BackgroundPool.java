package org.pdtoolkit.net.work;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/**
 * A small thread pool with a bounded queue, for work that is too slow for the event loops. Idle
 * threads exit after a timeout.
 *
 * <p>Thread-safe.
 */
public final class BackgroundPool implements AutoCloseable {
    private static final int IDLE_SECONDS = 10;
    private static final int DRAIN_SECONDS = 2;

    private final ThreadPoolExecutor threads;

    /**
     * Creates a pool.
     *
     * @param name prefix of the thread names
     * @param queueMax maximum number of queued tasks; further tasks are rejected
     */
    public BackgroundPool(String name, int size, int queueMax) {
        AtomicInteger number = new AtomicInteger();
        threads =
                new ThreadPoolExecutor(
                        size,
                        size,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(queueMax),
                        task -> {
                            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
                            thread.setDaemon(true);
                            return thread;
                        });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns half the number of processors, but at least {@code min}. */
    public static int halfOfProcessors(int min) {
        return Math.max(min, Runtime.getRuntime().availableProcessors() / 2);
    }

    /**
     * Runs {@code work}, which must complete {@code result}. The future fails with
     * TOO_MANY_REQUESTS if the queue is full, or with the exception that {@code work} throws.
     */
    public void execute(Runnable work, CompletableFuture<?> result) {
        try {
            threads.execute(() -> {
                try {
                    work.run();
                } catch (RuntimeException | Error e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
    }

    /** Runs {@code work} on the pool and returns its result. Fails like {@link #execute}. */
    public <T> CompletableFuture<T> submit(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(() -> result.complete(work.get()), result);
        return result;
    }

    /** Returns an executor that throws {@link RejectedExecutionException} if the queue is full. */
    public Executor executor() {
        return threads;
    }

    /** Rejects new tasks and lets the submitted ones finish. */
    public void shutdown() {
        threads.shutdown();
    }

    /** Rejects new tasks, drops the queued ones, and waits a limited time for the running ones. */
    public void drain() {
        threads.shutdown();
        threads.getQueue().clear();
        try {
            threads.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Rejects new tasks and interrupts the running ones. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
