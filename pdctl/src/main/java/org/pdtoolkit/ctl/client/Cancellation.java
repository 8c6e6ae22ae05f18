package org.pdtoolkit.ctl.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/**
 * Breaks off what a command waits for. It may talk to several members, each in a way of its own; a
 * caller that waits finds this by the thread that it runs on, and threads that run no commands are
 * never broken off.
 *
 * <p>Thread: the one that runs commands; {@link #cancel} may come from any thread.
 */
public final class Cancellation {
    private static final ThreadLocal<Cancellation> OF_THREAD = new ThreadLocal<>();

    private boolean cancelled;
    private Closeable open;

    /** That of this thread. */
    static Cancellation current() {
        Cancellation own = OF_THREAD.get();
        if (own == null) {
            own = new Cancellation();
            OF_THREAD.set(own);
        }
        return own;
    }

    /** What this thread waits for is broken off with this from now on. */
    void enter() {
        OF_THREAD.set(this);
    }

    /** A new command runs on this thread: what was cancelled before does not count for it. */
    public synchronized void begin() {
        enter();
        cancelled = false;
        open = null;
    }

    /** Breaks off what is waited for now, and all that the command would wait for later. */
    public void cancel() {
        Closeable last;
        synchronized (this) {
            cancelled = true;
            notifyAll();
            last = open;
        }
        close(last);
    }

    /** The connection that is used from now on; it is closed under its reader. */
    void watch(Closeable connection) {
        boolean late;
        synchronized (this) {
            open = connection;
            late = cancelled;
        }
        if (late) {
            close(connection);
        }
    }

    private static void close(Closeable connection) {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (IOException e) {
            // Nothing more is wanted of it.
        }
    }

    /**
     * Ends the command if it was cancelled.
     *
     * @throws CtlException {@link ExitCode#INTERRUPTED}
     */
    public static void check() {
        if (current().isCancelled()) {
            throw new CtlException(
                    ExitCode.INTERRUPTED, "interrupted", "", new InterruptedIOException());
        }
    }

    private synchronized boolean isCancelled() {
        return cancelled;
    }

    /**
     * Waits between two looks at the cluster.
     *
     * @throws CtlException {@link ExitCode#INTERRUPTED} when cancelled meanwhile
     */
    static void pause(long millis) {
        current().await(millis);
        check();
    }

    private synchronized void await(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            long left = millis;
            while (left > 0 && !cancelled) {
                wait(left);
                left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cancelled = true;
        }
    }
}
