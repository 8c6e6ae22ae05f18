package org.pdtoolkit.ctl.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets Ctrl-C abort the blocking I/O and sleeps of a running command. The instance is held in a
 * thread-local, so all clients that the command creates share it, and other threads are not
 * affected.
 *
 * <p>Any thread may call {@link #cancel}. Call the other methods only on the thread that runs
 * commands.
 */
public final class Cancellation {
    private static final ThreadLocal<Cancellation> OF_THREAD = new ThreadLocal<>();

    private boolean cancelled;
    private Closeable open;

    /** Returns the instance of the current thread. */
    static Cancellation current() {
        Cancellation own = OF_THREAD.get();
        if (own == null) {
            own = new Cancellation();
            OF_THREAD.set(own);
        }
        return own;
    }

    /** Binds this instance to the current thread. */
    public void enter() {
        OF_THREAD.set(this);
    }

    /** Starts a new command on the current thread and clears any earlier cancellation. */
    public synchronized void begin() {
        enter();
        cancelled = false;
        open = null;
    }

    /** Cancels the command: aborts its current I/O or sleep, and makes all later ones fail. */
    public void cancel() {
        synchronized (this) {
            cancelled = true;
            notifyAll();
        }
        closeConnection();
    }

    /** Aborts the current I/O only. Any thread may call this method. */
    void closeConnection() {
        Closeable last;
        synchronized (this) {
            last = open;
        }
        close(last);
    }

    /**
     * Registers the connection that the command is using. {@link #cancel} closes that connection,
     * which unblocks the thread that reads from it.
     */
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
            // The connection is being discarded, so ignore the error.
        }
    }

    /**
     * Throws if the command was cancelled.
     *
     * @throws CtlException with {@link ExitCode#INTERRUPTED}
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
     * Sleeps between two polls.
     *
     * @throws CtlException with {@link ExitCode#INTERRUPTED} if cancelled during the sleep
     */
    static void pause(long millis) {
        current().await(millis);
        check();
    }

    /** Sleeps, and returns false as soon as this instance is cancelled. */
    synchronized boolean await(long millis) {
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
        return !cancelled;
    }

    /**
     * Returns the result of an optional request, or the fallback if it fails but was not cancelled.
     */
    public static <T> T orElse(Supplier<T> request, T fallback) {
        try {
            return request.get();
        } catch (CtlException e) {
            check();
            return fallback;
        }
    }
}
