package org.pdtoolkit.net.port;

import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Runs the key exchanges and signatures of TLS handshakes, which take milliseconds each and would
 * delay the timestamps on an event loop.
 *
 * <p>A handshake has two steps, and the oldest connection goes first. In order of arrival, a wave
 * of clients would all get their first step before any gets its second, and could all time out. A
 * connection has one task at a time, so the limit on connections bounds the queue. Thread-safe.
 */
final class HandshakeThreads {
    static final HandshakeThreads SHARED = new HandshakeThreads(BackgroundPool.halfOfProcessors(2));

    private record Step(long connection, Runnable task) {}

    private final Queue<Step> steps =
            new PriorityBlockingQueue<>(1, Comparator.comparingLong(Step::connection));
    private final AtomicLong connections = new AtomicLong();
    private final Executor threads;

    HandshakeThreads(int size) {
        threads = new BackgroundPool("tls-handshake", size, Integer.MAX_VALUE).executor();
    }

    /** Returns the executor for the handshake of a new connection. */
    Executor forConnection() {
        long connection = connections.incrementAndGet();
        return task -> {
            steps.add(new Step(connection, task));
            threads.execute(() -> steps.remove().task().run());
        };
    }
}
