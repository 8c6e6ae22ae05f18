package org.pdtoolkit.net.work;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The timer of everything that talks to clients: retries, waits, renewals. Its thread owns no
 * state, so that a task that takes too long delays other clients and nothing else.
 *
 * <p>Tasks are short. One that fails is logged, and a repeated one goes on.
 *
 * <p>Thread: any.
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
        // A watch leaves a tick behind that would come minutes after its client has gone.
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

    /** Forgets what has not begun. */
    @Override
    public void close() {
        shutdownNow();
    }
}
