package org.pdtoolkit.tests.process;

/**
 * Runs inside a member and fakes two faults of its host that a test cannot cause without root: a
 * wrong clock and a full disk. See {@link HostFaultWeaver}.
 */
public final class HostFaults {
    /** System property with the path of a file that holds the clock offset in milliseconds. */
    public static final String CLOCK_FILE = "faults.clock";

    /** System property with the path of a file that holds the free disk space in bytes. */
    public static final String DISK_FILE = "faults.disk";

    /** The least free space without a fault, so that the real disk cannot fail a test. */
    private static final long HEALTHY_BYTES = 4L << 30;

    private static volatile long offsetMillis;
    private static volatile long freeBytes;

    static {
        ControlFile.follow(
                CLOCK_FILE, text -> offsetMillis = text.isEmpty() ? 0 : Long.parseLong(text));
        ControlFile.follow(
                DISK_FILE, text -> freeBytes = text.isEmpty() ? 0 : Long.parseLong(text));
    }

    private HostFaults() {}

    public static long offsetMillis() {
        return offsetMillis;
    }

    public static long freeBytes(long real) {
        return freeBytes > 0 ? freeBytes : Math.max(real, HEALTHY_BYTES);
    }
}
