package org.pdtoolkit.placement;

/** The monotonic clock and the wall clock. Thread: any; never blocks. */
public interface TimeSource {
    /** Returns monotonic nanoseconds on the scale of {@link System#nanoTime}. */
    long monotonicNanos();

    /** Returns the wall clock in Unix milliseconds. The value may jump in either direction. */
    long wallMillis();
}
