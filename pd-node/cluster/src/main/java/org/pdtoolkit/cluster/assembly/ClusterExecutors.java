package org.pdtoolkit.cluster.assembly;

import org.pdtoolkit.placement.cluster.IndexBuilders;

/**
 * The threads on which a {@link ClusterAssembly} runs: real ones in the server, and events in
 * virtual time in the simulation. Periodic tasks have a fixed delay, also before their first run.
 */
public interface ClusterExecutors {
    /** Runs a task on the "regions" thread, in submission order. Thread-safe and non-blocking. */
    void executeOnRegionsThread(Runnable task);

    /**
     * Repeats a task on the "regions" thread.
     *
     * @return a callback that cancels the task; called on the "regions" thread
     */
    Runnable repeatOnRegionsThread(int millis, Runnable task);

    /** Returns the threads that build a region index in bulk. */
    IndexBuilders indexBuilders();

    /** Repeats a short task on the timer thread until the member stops. */
    void repeatOnTimer(long millis, Runnable task);
}
