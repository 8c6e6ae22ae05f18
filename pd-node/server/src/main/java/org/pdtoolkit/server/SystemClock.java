package org.pdtoolkit.server;

import java.util.concurrent.TimeUnit;
import org.pdtoolkit.placement.TimeSource;

/** The JVM's clocks. */
final class SystemClock implements TimeSource {
    static final SystemClock INSTANCE = new SystemClock();

    private SystemClock() {}

    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(monotonicNanos());
    }

    long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wallMillis());
    }
}
