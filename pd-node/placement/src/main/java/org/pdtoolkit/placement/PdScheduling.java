package org.pdtoolkit.placement;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Access to the running cluster on the PD leader: its persisted metadata ({@link Records}),
 * heartbeats and scheduling state.
 *
 * <p>The functions passed to this interface run on the "regions" thread, the only thread that
 * accesses this state. They must be short and must not block. An exception fails the caller's
 * future but rolls nothing back, so a function must validate before it modifies state.
 *
 * <p>Thread-safe and non-blocking. Futures complete on the "regions" thread.
 */
public interface PdScheduling {
    /**
     * Runs a function that reads the cluster state or modifies only non-persistent state. Fails
     * with NOT_LEADER or NOT_BOOTSTRAPPED.
     */
    <T> CompletableFuture<T> query(Function<Scheduling, T> question);

    /**
     * Changes the persisted cluster metadata. {@code decision} reads the state and returns the
     * writes. Once they are durable, the in-memory state is updated and the future completes.
     * Changes run one at a time, so the records that {@code decision} read are still current when
     * its writes apply.
     *
     * <p>Fails like {@link #query}, with NOT_LEADER_ANYMORE if the term ends first, and with STORE
     * if the write fails. In the last two cases, the writes may be stored.
     */
    <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision);

    /**
     * Validates the values of a change as {@link #change} does, but does not check the storage
     * quota and writes nothing. Call it only from a function that is passed to this interface.
     */
    void validate(Map<String, Optional<Bytes>> writes);

    /**
     * Returns the persisted cluster metadata; empty unless this member schedules the cluster, or
     * leads and loads its regions.
     */
    Records records();

    /** Returns a snapshot of the region cache. Also available on followers. */
    RegionReader regions();

    /** Queues a region heartbeat. Use {@link #whenQueueHasCapacity} for backpressure. */
    void submitHeartbeat(Region region);

    /**
     * Runs {@code next} when the heartbeat queue has capacity: immediately, or later on another
     * thread if the queue is full.
     */
    void whenQueueHasCapacity(Runnable next);

    /**
     * Repeats a task on the "regions" thread while it returns true. Heartbeats are handled in
     * between.
     */
    default CompletableFuture<Void> inSteps(Function<Scheduling, Boolean> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        repeat(step, done);
        return done;
    }

    private void repeat(Function<Scheduling, Boolean> step, CompletableFuture<Void> done) {
        CompletableFuture<Boolean> unused =
                query(step)
                        .whenComplete((more, failure) -> {
                            if (failure != null) {
                                done.completeExceptionally(failure);
                            } else if (more) {
                                repeat(step, done);
                            } else {
                                done.complete(null);
                            }
                        });
    }
}
