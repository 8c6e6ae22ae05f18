package org.pdtoolkit.net.port;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The low-priority tasks of one event loop, such as decoding a batch of region heartbeats. The loop
 * polls its sockets after each task, so a request waits for at most one task.
 *
 * <p>After {@link #throttle}, the loop also pauses between tasks. This slows down the tasks and the
 * work that they cause on other threads, which leaves CPU time for TSO requests.
 *
 * <p>Confined to the event loop, except that {@link #add} may be called from any thread.
 */
final class LowPriorityQueue implements Runnable {
    /**
     * The length of a throttling pause, as a multiple of the duration of the preceding low-priority
     * task.
     */
    private static final int PAUSE_FACTOR = 5;

    /**
     * Maximum length of a pause. Bounds the slowdown when a task took long, on a slow machine or
     * because of a GC pause.
     */
    private static final long PAUSE_NANOS_MAX = 750_000;

    /**
     * Number of pauses that a TSO request triggers: one after each of the next low-priority tasks.
     * Kept small, so that an occasional request barely delays the tasks.
     */
    private static final int PAUSES = 8;

    private static final ThreadLocal<LowPriorityQueue> OF_LOOP = new ThreadLocal<>();

    private final EventExecutor loop;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private int pauses;

    private LowPriorityQueue(EventExecutor loop) {
        this.loop = loop;
    }

    /** Returns the queue of an event loop. Must be called on that loop's thread. */
    static LowPriorityQueue of(EventExecutor loop) {
        if (OF_LOOP.get() == null) {
            OF_LOOP.set(new LowPriorityQueue(loop));
        }
        return OF_LOOP.get();
    }

    /**
     * Makes the event loop pause after each of the next few low-priority tasks. Called when a
     * latency-sensitive (TSO) request is served, because more are likely to follow.
     */
    void throttle() {
        pauses = PAUSES;
    }

    static void add(EventExecutor loop, Runnable piece) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> add(loop, piece));
            return;
        }
        LowPriorityQueue backlog = of(loop);
        backlog.tasks.add(piece);
        if (backlog.tasks.size() == 1) {
            backlog.schedule(0);
        }
    }

    /**
     * Schedules the next task. Uses {@code schedule} rather than {@code execute}, because Netty
     * runs all tasks submitted with {@code execute} before it polls the sockets again.
     */
    private void schedule(long restNanos) {
        loop.schedule(this, restNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
        long begin = System.nanoTime();
        try {
            tasks.element().run();
        } finally {
            tasks.remove();
            if (!tasks.isEmpty()) {
                schedule(pauseAfter(System.nanoTime() - begin));
            }
        }
    }

    long pauseAfter(long pieceNanos) {
        if (pauses == 0) {
            return 0;
        }
        pauses--;
        return Math.min(PAUSE_FACTOR * pieceNanos, PAUSE_NANOS_MAX);
    }
}
