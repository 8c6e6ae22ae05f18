package org.pdtoolkit.ctl.client;

import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * Lets a command undo its changes after SIGINT, SIGTERM or SIGHUP. During a guarded action, such a
 * signal cancels the command, and the JVM exits only after the action has returned.
 */
public final class ShutdownGuard {
    /** The time that the command's thread gets to print its error. */
    private static final long REPORT_MILLIS = 2_000;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Cancellation cancellation = Cancellation.current();
    private final Thread command = Thread.currentThread();
    private final Runnable hook = this::onSignal;

    private ShutdownGuard() {}

    /** Runs a part of the current thread's command under a guard. */
    public static void run(Runnable action) {
        ShutdownGuard guard = new ShutdownGuard();
        ProcessExit.addCleanUp(guard.hook);
        try {
            action.run();
        } finally {
            guard.close();
        }
    }

    private void onSignal() {
        cancellation.cancel();
        try {
            closed.await();
            command.join(REPORT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs an action that no cancellation aborts. The action must limit its own time. */
    public static <T> T uninterruptibly(Supplier<T> action) {
        Cancellation outer = Cancellation.current();
        new Cancellation().enter();
        try {
            return action.get();
        } finally {
            outer.enter();
        }
    }

    private void close() {
        closed.countDown();
        ProcessExit.removeCleanUp(hook);
    }
}
