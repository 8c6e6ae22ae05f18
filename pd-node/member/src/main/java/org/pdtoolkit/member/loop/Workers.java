package org.pdtoolkit.member.loop;

import java.util.concurrent.CompletableFuture;

/** Runs a node's loops and timer tasks, on threads or as simulation events. */
public interface Workers {
    /**
     * Starts {@code worker}.
     *
     * @return a task that waits, with a timeout, for the stopped worker to exit
     */
    Runnable start(String name, Worker worker);

    /** Runs {@code task} repeatedly with a fixed delay. Runs never overlap. */
    void every(int millis, Runnable task);

    /** Runs {@code task} once after the given delay. */
    void after(int millis, Runnable task);

    /** Stops the timer, so that no further timer task is started. */
    void stopTimer();

    /** Waits for a future that another worker completes. Call only on a worker's thread. */
    void await(CompletableFuture<?> done);
}
