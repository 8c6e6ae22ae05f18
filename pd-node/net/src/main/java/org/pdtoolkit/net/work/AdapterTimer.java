package org.pdtoolkit.net.work;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The timer for client-facing work, such as retries, timeouts and renewals. Its thread owns no
 * state, so a slow task delays only other client requests.
 *
 * <p>Tasks must be short. A failed task is logged, and a periodic task keeps running.
 *
 * <p>Thread-safe.
 */
public final class AdapterTimer extends ScheduledThreadPoolExecutor implements AutoCloseable {
    public AdapterTimer() {
        super(
                1,
                task -> {
                    Thread thread = new Thread(task, "adapter-timer");
                    thread.setDaemon(true);
                    return thread;
                });
        // Remove cancelled tasks at once; otherwise the periodic task of a closed watch would stay
        // queued for minutes.
        setRemoveOnCancelPolicy(true);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(guarded(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable task, long delay, long period, TimeUnit unit) {
        return super.scheduleAtFixedRate(guarded(task), delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long delay, long pause, TimeUnit unit) {
        return super.scheduleWithFixedDelay(guarded(task), delay, pause, unit);
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                FailureLog.record("adapter-timer", e);
            }
        };
    }

    /** Stops the timer and discards pending tasks. */
    @Override
    public void close() {
        shutdownNow();
    }
}
