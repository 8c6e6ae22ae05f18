package org.pdtoolkit.cluster.support;

import java.util.concurrent.atomic.AtomicLong;
import org.pdtoolkit.placement.TimeSource;

/** Two clocks that only the test moves. Thread-safe. */
public final class ManualClock implements TimeSource {
    public static final long START = 1_700_000_000_000L;

    private final AtomicLong elapsed = new AtomicLong();
    private final AtomicLong offset = new AtomicLong(START);

    /** Advances both clocks. */
    public void pass(long millis) {
        elapsed.addAndGet(millis);
    }

    /** Moves only the wall clock. */
    public void jump(long millis) {
        offset.addAndGet(millis);
    }

    @Override
    public long monotonicNanos() {
        return elapsed.get() * 1_000_000;
    }

    @Override
    public long wallMillis() {
        return offset.get() + elapsed.get();
    }
}
