package org.pdtoolkit.server.port;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Work that the streams of one network loop have put off. The loop looks at its sockets after each
 * piece, so a request waits for one piece however many streams have some.
 *
 * <p>Thread: that loop; {@link #add} from any.
 */
final class Backlog implements Runnable {
    private static final ThreadLocal<Backlog> OF_LOOP = new ThreadLocal<>();

    private final EventExecutor loop;
    private final Queue<Runnable> pieces = new ArrayDeque<>();

    private Backlog(EventExecutor loop) {
        this.loop = loop;
    }

    static void add(EventExecutor loop, Runnable piece) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> add(loop, piece));
            return;
        }
        if (OF_LOOP.get() == null) {
            OF_LOOP.set(new Backlog(loop));
        }
        Backlog backlog = OF_LOOP.get();
        backlog.pieces.add(piece);
        if (backlog.pieces.size() == 1) {
            backlog.schedule();
        }
    }

    /** The loop runs plain tasks until none is left, but takes scheduled ones once a turn. */
    private void schedule() {
        loop.schedule(this, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
        try {
            pieces.element().run();
        } finally {
            pieces.remove();
            if (!pieces.isEmpty()) {
                schedule();
            }
        }
    }
}
