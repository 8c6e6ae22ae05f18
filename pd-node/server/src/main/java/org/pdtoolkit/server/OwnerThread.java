package org.pdtoolkit.server;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The one thread that changes the state of a part. The part decides what a failed task means: the
 * node stops, or the failure is contained.
 *
 * <p>Thread: any.
 */
final class OwnerThread implements Executor, AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(OwnerThread.class);

    private final String name;
    private final Consumer<Throwable> onFailure;
    private final ScheduledExecutorService thread;

    /**
     * @param onFailure called with what a task throws
     */
    OwnerThread(String name, Consumer<Throwable> onFailure) {
        this.name = name;
        this.onFailure = onFailure;
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name));
    }

    /** What arrives while the node stops has no thread left to do it. */
    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("thread {} has stopped", name);
        }
    }

    /**
     * Runs a task again and again; late runs are lost, not made up for in a burst.
     *
     * @return ends the repetition
     */
    Runnable every(int millis, Runnable task) {
        try {
            Future<?> repeated =
                    thread.scheduleWithFixedDelay(
                            guarded(task), millis, millis, TimeUnit.MILLISECONDS);
            return () -> repeated.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("thread {} has stopped", name);
            return () -> {};
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
            }
        };
    }

    /** Ends when the tasks that wait are done. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
