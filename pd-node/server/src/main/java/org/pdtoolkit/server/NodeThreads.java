package org.pdtoolkit.server;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.FailureLog;

/**
 * The threads of PD's services. Work that grows with the cluster, such as handling stores and
 * regions, has its own thread, so that it never delays the renewal of the PD leader's lease.
 *
 * @param cluster the thread for the PD leader election, TSO and id allocation, and nothing else
 * @param regions the thread for stores, regions and scheduling
 * @param timer the executor for retries and timeouts of requests from clients and other members
 * @param repeated the timer's periodic tasks, which must be cancelled before the Raft member stops
 */
record NodeThreads(
        OwnerThread cluster, OwnerThread regions, AdapterTimer timer, Queue<Future<?>> repeated)
        implements AutoCloseable {
    static NodeThreads start(Consumer<Throwable> onFatal) {
        return new NodeThreads(
                new OwnerThread("cluster", onFatal),
                new OwnerThread("regions", failure -> contain(failure, onFatal)),
                new AdapterTimer(),
                new ConcurrentLinkedQueue<>());
    }

    /**
     * Logs a failure on the "regions" thread and continues; only a JVM error stops the node.
     * Exiting would not help: the thread processes external input, and the same input would crash
     * the next leader too.
     */
    private static void contain(Throwable failure, Consumer<Throwable> onFatal) {
        if (failure instanceof RuntimeException || failure instanceof StackOverflowError) {
            FailureLog.record("regions", failure);
        } else {
            onFatal.accept(failure);
        }
    }

    /** Repeats a short task on the timer until shutdown begins. */
    void every(Duration pause, Runnable task) {
        long millis = pause.toMillis();
        repeated.add(timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS));
    }

    /**
     * Cancels periodic tasks and stops the "cluster" and "regions" threads. The timer keeps running
     * until {@link #close}.
     */
    void stopOwners() {
        repeated.forEach(task -> task.cancel(false));
        regions.close();
        cluster.close();
    }

    @Override
    public void close() {
        stopOwners();
        timer.close();
    }
}
