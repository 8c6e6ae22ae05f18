package org.pdtoolkit.net.port;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Work that the streams of one network loop have put off. The loop looks at its sockets after each
 * piece, so a request waits for one piece however many streams have some.
 *
 * <p>While the loop also answers requests that cannot wait, it rests between two pieces. The work,
 * and what it sets off on other threads, then comes in short bursts that leave the cores free.
 *
 * <p>Thread: that loop; {@link #add} from any.
 */
final class Backlog implements Runnable {
    /** A rest is so many times as long as the piece before it. */
    private static final int REST_FACTOR = 5;

    /** So the work goes on at a known pace on a slow machine, and after a pause of the JVM. */
    private static final long REST_NANOS_MAX = 750_000;

    /** Rests that one urgent request earns: a single client now and then slows little down. */
    private static final int RESTS = 8;

    private static final ThreadLocal<Backlog> OF_LOOP = new ThreadLocal<>();

    private final EventExecutor loop;
    private final Queue<Runnable> pieces = new ArrayDeque<>();
    private int rests;

    private Backlog(EventExecutor loop) {
        this.loop = loop;
    }

    /** To be asked on that loop. */
    static Backlog of(EventExecutor loop) {
        if (OF_LOOP.get() == null) {
            OF_LOOP.set(new Backlog(loop));
        }
        return OF_LOOP.get();
    }

    /** A request that cannot wait was answered, and more are likely to come. */
    void giveWay() {
        rests = RESTS;
    }

    static void add(EventExecutor loop, Runnable piece) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> add(loop, piece));
            return;
        }
        Backlog backlog = of(loop);
        backlog.pieces.add(piece);
        if (backlog.pieces.size() == 1) {
            backlog.schedule(0);
        }
    }

    /** The loop runs plain tasks until none is left, but takes scheduled ones once a turn. */
    private void schedule(long restNanos) {
        loop.schedule(this, restNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
        long begin = System.nanoTime();
        try {
            pieces.element().run();
        } finally {
            pieces.remove();
            if (!pieces.isEmpty()) {
                schedule(restAfter(System.nanoTime() - begin));
            }
        }
    }

    long restAfter(long pieceNanos) {
        if (rests == 0) {
            return 0;
        }
        rests--;
        return Math.min(REST_FACTOR * pieceNanos, REST_NANOS_MAX);
    }
}
