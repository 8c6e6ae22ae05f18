package org.pdtoolkit.net.port;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Limits the time that an event loop spends, between two polls of its sockets, on work that a pool
 * could also do. A single request thus avoids the handoff, and a burst uses several cores.
 *
 * <p>Each thread has its own state.
 */
public final class LoopTurn {
    /** About the cost of a handoff to another thread and back. */
    private static final long BUDGET_NANOS = 50_000;

    private static final ThreadLocal<LoopTurn> OF_LOOP = ThreadLocal.withInitial(LoopTurn::new);

    private boolean started;
    private long startNanos;

    private LoopTurn() {}

    /** Returns the event loop that the calling thread runs, if any. */
    public static Optional<Executor> currentLoop() {
        return Optional.ofNullable(ThreadExecutorMap.currentExecutor());
    }

    /**
     * Returns whether the calling thread may start a short piece of such work. This is always true
     * for the first piece of a turn, and outside an event loop.
     */
    public static boolean hasTime() {
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        if (loop == null || loop.isShuttingDown()) {
            return true;
        }
        LoopTurn turn = OF_LOOP.get();
        if (turn.started) {
            return System.nanoTime() - turn.startNanos < BUDGET_NANOS;
        }
        // The loop runs its tasks after it has read from all ready sockets.
        loop.execute(() -> turn.started = false);
        turn.started = true;
        turn.startNanos = System.nanoTime();
        return true;
    }
}
