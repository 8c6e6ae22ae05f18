package org.pdtoolkit.placement;

/** Provides the monotonic clock and the wall clock. Thread-safe and non-blocking. */
public interface TimeSource {
    /** Returns monotonic nanoseconds on the scale of {@link System#nanoTime}. */
    long monotonicNanos();

    /** Returns the wall clock in Unix milliseconds. The value may jump in either direction. */
    long wallMillis();
}
