package org.pdtoolkit.tests.process.clock;

import org.pdtoolkit.tests.process.ControlFile;

/**
 * Runs inside a member and offsets its wall clock by the milliseconds in a control file. The offset
 * can change at any time.
 */
public final class WrongClock {
    /** System property with the path of the control file. Without it, the offset is 0. */
    static final String CONTROL_FILE = "clock.control";

    private static volatile long offsetMillis;

    static {
        ControlFile.follow(
                CONTROL_FILE, text -> offsetMillis = text.isEmpty() ? 0 : Long.parseLong(text));
    }

    private WrongClock() {}

    /** Returns the current offset. Called by the instrumented clock. */
    public static long offsetMillis() {
        return offsetMillis;
    }
}
