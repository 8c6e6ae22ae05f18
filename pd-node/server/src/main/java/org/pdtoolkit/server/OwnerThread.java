package org.pdtoolkit.server;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * A single-threaded executor whose thread is the only writer of some state. A callback decides
 * whether a failed task stops the node.
 *
 * <p>Thread-safe.
 */
final class OwnerThread implements Executor, AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(OwnerThread.class);

    private final String name;
    private final Consumer<Throwable> onFailure;
    private final ScheduledExecutorService thread;
    private final AtomicLong finished = new AtomicLong();

    /**
     * @param onFailure receives the exception of a failed task
     */
    OwnerThread(String name, Consumer<Throwable> onFailure) {
        this.name = name;
        this.onFailure = onFailure;
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name));
    }

    /** Queues a task. Tasks that arrive during shutdown are dropped. */
    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("dropping a task because thread {} has stopped", name);
        }
    }

    /**
     * Repeats a task with a fixed delay. Missed runs are skipped.
     *
     * @return a callback that cancels the task
     */
    Runnable every(int millis, Runnable task) {
        try {
            Future<?> repeated =
                    thread.scheduleWithFixedDelay(
                            guarded(task), millis, millis, TimeUnit.MILLISECONDS);
            return () -> repeated.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("not scheduling a periodic task because thread {} has stopped", name);
            return () -> {};
        }
    }

    long finishedTasks() {
        return finished.get();
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
            }
            finished.incrementAndGet();
        };
    }

    /** Stops the thread after the queued tasks have run. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
