package org.pdtoolkit.placement;

/**
 * Executor for the owner thread ("cluster"), the only thread that modifies placement state.
 * Responses from the KV store and watch events arrive on other threads and are posted here.
 */
@FunctionalInterface
public interface OwnerExecutor {
    /** Runs {@code task} on the owner thread, in submission order. Thread: any; never blocks. */
    void execute(Runnable task);
}
