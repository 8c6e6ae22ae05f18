package org.pdtoolkit.tests.process.crash;

import org.pdtoolkit.tests.process.ControlFile;

/**
 * Runs inside a member that {@link CrashWeaver} has instrumented. Halts the process when it reaches
 * the {@link CrashPoint} named in its control file. As with kill -9, nothing is flushed or shut
 * down, and data already written to files is kept.
 */
public final class Crash {
    /** The exit code of a halted process. */
    static final int EXIT_CODE = 137;

    /**
     * System property with the path of the control file. Without it, the process is never halted.
     */
    static final String CONTROL_FILE = "crash.control";

    private static volatile String armed = "";

    static {
        ControlFile.follow(CONTROL_FILE, text -> armed = text);
    }

    private Crash() {}

    /** Called by the instrumented code at each crash point. */
    public static void reached(String point) {
        if (point.equals(armed)) {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
