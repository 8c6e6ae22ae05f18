package org.pdtoolkit.tests.bench.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Counts violated guarantees and logs the first ones. Thread-safe. */
final class Violations {
    private static final int LOGGED_MAX = 100;

    private final Consumer<String> log;
    private final List<String> first = new ArrayList<>();
    private int count;

    Violations(Consumer<String> log) {
        this.log = log;
    }

    synchronized void add(String message) {
        if (++count <= LOGGED_MAX) {
            first.add(message);
            log.accept("VIOLATION: " + message);
        }
    }

    synchronized List<String> first() {
        return List.copyOf(first);
    }

    synchronized int count() {
        return count;
    }
}
