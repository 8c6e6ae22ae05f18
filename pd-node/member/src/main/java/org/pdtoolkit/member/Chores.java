package org.pdtoolkit.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Short periodic tasks that tolerate a small delay. They share one timer wake-up, because wake-ups
 * dominate the CPU cost of an idle node.
 *
 * <p>Thread: one at a time.
 */
final class Chores implements Runnable {
    private final LongSupplier clock;
    private final List<Chore> chores = new ArrayList<>();

    private static final class Chore {
        final Runnable task;
        final long pauseNanos;
        long dueNanos;

        Chore(Runnable task, long pauseNanos, long dueNanos) {
            this.task = task;
            this.pauseNanos = pauseNanos;
            this.dueNanos = dueNanos;
        }
    }

    /**
     * @param clock monotonic, in nanoseconds
     */
    Chores(LongSupplier clock) {
        this.clock = clock;
    }

    /** Adds a task that runs every {@code millis}, starting one interval from now. */
    Chores every(int millis, Runnable task) {
        long pause = TimeUnit.MILLISECONDS.toNanos(millis);
        chores.add(new Chore(task, pause, clock.getAsLong() + pause));
        return this;
    }

    /** Runs the tasks that are due. Missed runs are skipped. */
    @Override
    public void run() {
        // Read the clock once, so that tasks with the same interval stay aligned.
        long now = clock.getAsLong();
        for (Chore chore : chores) {
            if (now - chore.dueNanos >= 0) {
                chore.dueNanos = now + chore.pauseNanos;
                chore.task.run();
            }
        }
    }
}
