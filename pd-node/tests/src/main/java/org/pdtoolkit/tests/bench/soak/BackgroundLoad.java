package org.pdtoolkit.tests.bench.soak;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Repeats steps, each on its own thread, and reports the calls that fail. */
final class BackgroundLoad implements AutoCloseable {
    private final Violations violations;
    private final List<Thread> threads = new ArrayList<>();
    private final FailedCalls failures;
    private volatile boolean running = true;

    BackgroundLoad(Violations violations, FailedCalls failures) {
        this.failures = failures;
        this.violations = violations;
    }

    /** Starts repeating a step. A step that fails for longer than the patience is a violation. */
    void repeat(String name, long pauseMillis, SoakCluster.Calls step) {
        Thread thread = new Thread(() -> run(name, pauseMillis, step), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(String name, long pauseMillis, SoakCluster.Calls step) {
        long succeededAt = System.nanoTime();
        while (running) {
            long start = System.nanoTime();
            try {
                step.run();
                succeededAt = System.nanoTime();
            } catch (IOException | StatusRuntimeException e) {
                failures.onFailure(name, start, e.toString());
                if (System.nanoTime() - succeededAt > SoakCluster.PATIENCE.toNanos()) {
                    violations.add(name + " keeps failing: " + e.getMessage());
                    succeededAt = System.nanoTime();
                }
            }
            LockSupport.parkNanos(pauseMillis * 1_000_000);
        }
    }

    /** Waits for the steps in progress. */
    void stop() {
        running = false;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        running = false;
    }
}
