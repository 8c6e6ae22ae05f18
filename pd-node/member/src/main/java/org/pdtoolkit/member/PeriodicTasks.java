package org.pdtoolkit.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Short periodic tasks that tolerate a small delay. They share one timer wake-up, because wake-ups
 * dominate the CPU cost of an idle node.
 *
 * <p>Not thread-safe.
 */
final class PeriodicTasks implements Runnable {
    private final LongSupplier clock;
    private final List<PeriodicTask> chores = new ArrayList<>();

    private static final class PeriodicTask {
        final Runnable task;
        final long pauseNanos;
        long dueNanos;

        PeriodicTask(Runnable task, long pauseNanos, long dueNanos) {
            this.task = task;
            this.pauseNanos = pauseNanos;
            this.dueNanos = dueNanos;
        }
    }

    /**
     * @param clock returns monotonic time in nanoseconds
     */
    PeriodicTasks(LongSupplier clock) {
        this.clock = clock;
    }

    /** Adds a task that runs every {@code millis}, starting one interval from now. */
    PeriodicTasks every(int millis, Runnable task) {
        long pause = TimeUnit.MILLISECONDS.toNanos(millis);
        chores.add(new PeriodicTask(task, pause, clock.getAsLong() + pause));
        return this;
    }

    /** Runs the tasks that are due. Missed runs are skipped. */
    @Override
    public void run() {
        // Read the clock once, so that tasks with the same interval stay aligned.
        long now = clock.getAsLong();
        for (PeriodicTask chore : chores) {
            if (now - chore.dueNanos >= 0) {
                chore.dueNanos = now + chore.pauseNanos;
                chore.task.run();
            }
        }
    }
}
