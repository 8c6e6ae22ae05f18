package org.pdtoolkit.placement;

/**
 * Executor for the single thread that may modify some placement state: the "cluster" thread, or the
 * "regions" thread for scheduling state. KV store responses and watch events arrive on other
 * threads and are posted here.
 */
@FunctionalInterface
public interface OwnerExecutor {
    /**
     * Runs {@code task} on this executor's thread, in submission order. Thread-safe and
     * non-blocking.
     */
    void execute(Runnable task);
}
