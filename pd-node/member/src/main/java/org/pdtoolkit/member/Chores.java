package org.pdtoolkit.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Short tasks that a node repeats, and that may come a little late. They run together, in passing:
 * an idle node costs as much as it wakes up.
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

    /** Adds one that is due for the first time after a pause. */
    Chores every(int millis, Runnable task) {
        long pause = TimeUnit.MILLISECONDS.toNanos(millis);
        chores.add(new Chore(task, pause, clock.getAsLong() + pause));
        return this;
    }

    /** Does what is due. Runs that were missed are lost, not made up for in a burst. */
    @Override
    public void run() {
        // One time for all: those of one pace stay together.
        long now = clock.getAsLong();
        for (Chore chore : chores) {
            if (now - chore.dueNanos >= 0) {
                chore.dueNanos = now + chore.pauseNanos;
                chore.task.run();
            }
        }
    }
}
