package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.region.Region;

/**
 * FIFO queue of region heartbeats from the network threads to the "regions" thread. Producers wait
 * for capacity before adding more, which bounds the queue without dropping heartbeats. This matters
 * because all stores send heartbeats at once to a new leader, and a dropped region would stay
 * unknown for a minute.
 *
 * <p>Under sustained overload, backpressure would make stores fall ever further behind, delaying
 * splits and leader changes. The queue then drops the oldest routine heartbeats, which only update
 * a region's size and load.
 *
 * <p>Thread-safe. The lock is held for microseconds, or for about a millisecond while dropping
 * heartbeats.
 */
final class HeartbeatQueue {
    /**
     * Queue capacity, about 10 ms of work. Keep it small: blocked producers all resume at once to
     * refill the queue, on network event loops that also serve TSO requests.
     */
    static final int FULL = 4_096;

    static final int TAKEN_AT_ONCE_MAX = 512;

    /**
     * How long the queue must stay non-empty to count as overloaded. Longer than processing a
     * million heartbeats, but well below the one-minute heartbeat interval.
     */
    static final long OVERLOAD_NANOS = 10_000_000_000L;

    private final LongSupplier nanos;
    private final Predicate<Region> routine;
    private final ArrayDeque<Region> waiting = new ArrayDeque<>();

    /** Whether a task that drains this queue is scheduled or running. */
    private boolean drainScheduled;

    /** The time at which the queue last went from empty to non-empty. */
    private long backlogSinceNanos;

    private long shed;

    /** Callbacks of the producers that wait for capacity. */
    private List<Runnable> held = new ArrayList<>();

    /**
     * @param nanos a monotonic clock
     * @param routine tests whether a heartbeat may be dropped; only called under overload
     */
    HeartbeatQueue(LongSupplier nanos, Predicate<Region> routine) {
        this.nanos = nanos;
        this.routine = routine;
    }

    /** Adds a heartbeat. Returns true if the caller must schedule a task to drain the queue. */
    synchronized boolean add(Region region) {
        waiting.add(region);
        if (drainScheduled) {
            return false;
        }
        drainScheduled = true;
        backlogSinceNanos = nanos.getAsLong();
        return true;
    }

    /** Runs {@code next} when the queue has capacity, which is usually immediately. */
    void whenHasCapacity(Runnable next) {
        synchronized (this) {
            if (waiting.size() >= FULL && nanos.getAsLong() - backlogSinceNanos >= OVERLOAD_NANOS) {
                shedOldest();
            }
            if (waiting.size() >= FULL) {
                held.add(next);
                return;
            }
        }
        next.run();
    }

    /**
     * Drops the routine heartbeats (those that only update size and load) in the older half of the
     * queue.
     */
    private void shedOldest() {
        ArrayDeque<Region> kept = new ArrayDeque<>();
        for (int i = 0; i < FULL / 2; i++) {
            Region oldest = waiting.remove();
            if (routine.test(oldest)) {
                shed++;
            } else {
                kept.push(oldest);
            }
        }
        kept.forEach(waiting::push);
    }

    synchronized List<Region> take() {
        int count = Math.min(waiting.size(), TAKEN_AT_ONCE_MAX);
        List<Region> some = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            some.add(waiting.remove());
        }
        return some;
    }

    /**
     * Marks the batch from {@link #take} as processed. Returns true if more heartbeats are queued.
     */
    synchronized boolean finishBatch() {
        drainScheduled = !waiting.isEmpty();
        return drainScheduled;
    }

    synchronized int waiting() {
        return waiting.size();
    }

    synchronized long shed() {
        return shed;
    }

    /** Resumes the waiting producers if the queue is at most half full. */
    void resumeProducers() {
        List<Runnable> released;
        synchronized (this) {
            if (held.isEmpty() || waiting.size() > FULL / 2) {
                return;
            }
            released = held;
            held = new ArrayList<>();
        }
        released.forEach(Runnable::run);
    }
}
