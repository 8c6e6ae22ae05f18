package org.pdtoolkit.ctl.render;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports at intervals how long some work has taken. */
final class Ticker {
    private Ticker() {}

    /** Runs the work on this thread. The listener runs on another one, and never after the work. */
    static <T> T during(Duration interval, Consumer<Duration> listener, Supplier<T> work) {
        Object lock = new Object();
        Thread ticker = new Thread(() -> tick(interval, listener, lock), "pdctl-progress");
        ticker.setDaemon(true);
        ticker.start();
        try {
            return work.get();
        } finally {
            synchronized (lock) {
                ticker.interrupt();
            }
        }
    }

    private static void tick(Duration interval, Consumer<Duration> listener, Object lock) {
        try {
            for (Duration elapsed = interval; ; elapsed = elapsed.plus(interval)) {
                Thread.sleep(interval);
                synchronized (lock) {
                    if (Thread.interrupted()) {
                        return;
                    }
                    listener.accept(elapsed);
                }
            }
        } catch (InterruptedException e) {
            // The work is done.
        }
    }
}
