package org.pdtoolkit.pdapi.access;

import java.util.concurrent.atomic.AtomicInteger;

/** Tracks the most requests of one API that were in progress at once. Thread-safe. */
final class ConcurrencyGauge {
    private final AtomicInteger current = new AtomicInteger();
    private final AtomicInteger peak = new AtomicInteger();
    private volatile int previousPeak;

    void enter() {
        int now = current.incrementAndGet();
        if (now > peak.get()) {
            peak.accumulateAndGet(now, Math::max);
        }
    }

    void leave() {
        current.decrementAndGet();
    }

    void startWindow() {
        previousPeak = peak.getAndSet(current.get());
    }

    /** Returns the peak of the current and the previous window. */
    int peak() {
        return Math.max(previousPeak, peak.get());
    }
}
