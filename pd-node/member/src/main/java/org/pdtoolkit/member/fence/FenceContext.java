package org.pdtoolkit.member.fence;

import org.pdtoolkit.member.start.RuntimeOptions;

/** The settings, clock and timer of a member. */
public interface FenceContext {
    RuntimeOptions options();

    /** Returns the monotonic time in nanoseconds. */
    long now();

    /** Runs a task on the timer after a delay. */
    void after(int millis, Runnable task);
}
