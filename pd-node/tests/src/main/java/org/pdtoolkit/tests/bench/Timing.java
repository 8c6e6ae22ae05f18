package org.pdtoolkit.tests.bench;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.support.Await;

/** Waits and elapsed times, for the benchmarks. */
final class Timing {
    static final Duration PATIENCE = Duration.ofMinutes(15);

    private Timing() {}

    /** Waits for a condition, and leaves the CPU to the servers meanwhile. */
    static void poll(String what, Callable<Boolean> condition) {
        Await.until(
                what,
                PATIENCE,
                () -> {
                    boolean holds = condition.call();
                    sleep(holds ? 0 : 250);
                    return holds;
                });
    }

    static void sleep(long millis) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
