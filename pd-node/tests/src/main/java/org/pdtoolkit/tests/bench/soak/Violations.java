package org.pdtoolkit.tests.bench.soak;

import java.util.function.Consumer;

/** Counts violated guarantees and logs the first ones. Thread-safe. */
final class Violations {
    private static final int LOGGED_MAX = 100;

    private final Consumer<String> log;
    private int count;

    Violations(Consumer<String> log) {
        this.log = log;
    }

    synchronized void add(String message) {
        if (++count <= LOGGED_MAX) {
            log.accept("VIOLATION: " + message);
        }
    }

    synchronized int count() {
        return count;
    }
}
