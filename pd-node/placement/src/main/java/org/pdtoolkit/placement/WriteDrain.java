package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the HTTP writes that the leader is serving, so that a planned change of leader can let
 * them finish. A write cannot be repeated at the next leader, because it may have taken effect.
 *
 * <p>Thread-safe.
 */
public final class WriteDrain {
    /** How long a change of leader waits for the writes. */
    public static final long WAIT_MILLIS = 1_000;

    private int running;

    /** Completes when no write is running; null while new writes are admitted. */
    private CompletableFuture<Void> drained;

    /** Admits a write, which must call {@link #leave}. Returns false if the write has to wait. */
    public synchronized boolean tryEnter() {
        if (drained != null) {
            return false;
        }
        running++;
        return true;
    }

    public synchronized void leave() {
        running--;
        if (running == 0 && drained != null) {
            drained.complete(null);
        }
    }

    /** Admits no more writes, and returns a future that completes when the last one has left. */
    public synchronized CompletableFuture<Void> close() {
        if (drained == null) {
            drained = new CompletableFuture<>();
        }
        if (running == 0) {
            drained.complete(null);
        }
        return drained;
    }

    public synchronized void open() {
        drained = null;
    }
}
