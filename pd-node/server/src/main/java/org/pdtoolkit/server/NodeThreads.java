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
 * The threads of the parts. A part whose state grows with the cluster, as that of stores and
 * regions does, owns a thread of its own here: nothing may delay the one that renews the PD
 * leader's lease.
 *
 * @param cluster runs placement and nothing else
 * @param regions runs the cluster of stores and regions
 * @param timer for everything that waits for clients or members
 * @param repeated tasks of the timer that need the Raft member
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
     * Stores, regions and scheduling work on input from outside, which the next leader would get
     * too. Only a failure of the JVM stops the node.
     */
    private static void contain(Throwable failure, Consumer<Throwable> onFatal) {
        if (failure instanceof RuntimeException || failure instanceof StackOverflowError) {
            FailureLog.record("regions", failure);
        } else {
            onFatal.accept(failure);
        }
    }

    /** Repeats a short task on the timer until the node begins to stop. */
    void every(Duration pause, Runnable task) {
        long millis = pause.toMillis();
        repeated.add(timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS));
    }

    /**
     * Ends the threads that own state and what is repeated; the timer serves the port until that is
     * closed.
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
