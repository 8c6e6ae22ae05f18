package org.pdtoolkit.cluster.assembly;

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

    /** Repeats a short task on the timer thread until the member stops. */
    void repeatOnTimer(long millis, Runnable task);
}
