package org.pdtoolkit.tests.process;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs inside a member and causes the faults that a test cannot cause from outside without root: a
 * wrong clock, a full disk, and each {@link Fault}. See {@link HostFaultWeaver}.
 */
public final class HostFaults {
    /** System property with the path of a file that holds the clock offset in milliseconds. */
    public static final String CLOCK_FILE = "faults.clock";

    /** System property with the path of a file that holds the free disk space in bytes. */
    public static final String DISK_FILE = "faults.disk";

    /** System property with the path of a file that holds the names of faults. */
    public static final String FAULTS_FILE = "faults.names";

    /** A fault that has no parameter. */
    public enum Fault {
        /** Each write of the Raft log takes 200 ms. */
        SLOW_DISK,
        /** Each batch of region heartbeats takes 200 ms. */
        SLOW_REGIONS,
        /** Each timestamp request takes 200 ms. */
        SLOW_TIMESTAMPS,
        /** Seven eighths of the heap are live. */
        LEAK,
        /** {@code GET /pd/api/v1/version} throws. */
        BUG
    }

    private static final long DELAY_NANOS = 200_000_000;
    private static final List<byte[]> LEAKED = new ArrayList<>();

    /** The least free space without a fault, so that the real disk cannot fail a test. */
    private static final long HEALTHY_BYTES = 4L << 30;

    private static volatile long offsetMillis;
    private static volatile long freeBytes;
    private static volatile String faults = "";

    static {
        ControlFile.follow(
                CLOCK_FILE, text -> offsetMillis = text.isEmpty() ? 0 : Long.parseLong(text));
        ControlFile.follow(
                DISK_FILE, text -> freeBytes = text.isEmpty() ? 0 : Long.parseLong(text));
        ControlFile.follow(FAULTS_FILE, HostFaults::setFaults);
    }

    private HostFaults() {}

    public static long offsetMillis() {
        return offsetMillis;
    }

    public static long freeBytes(long real) {
        return freeBytes > 0 ? freeBytes : Math.max(real, HEALTHY_BYTES);
    }

    private static void setFaults(String names) {
        faults = names;
        Runtime heap = Runtime.getRuntime();
        if (!names.contains("LEAK")) {
            LEAKED.clear();
        } else if (LEAKED.isEmpty()) {
            System.gc();
            long missing = heap.maxMemory() / 8 * 7 - (heap.totalMemory() - heap.freeMemory());
            for (; missing > 0; missing -= 1 << 16) {
                LEAKED.add(new byte[1 << 16]);
            }
        }
    }

    /** Takes the fault's name, because the woven classes see only this class. */
    public static void delayIf(String fault) {
        if (faults.contains(fault)) {
            LockSupport.parkNanos(DELAY_NANOS);
        }
    }

    public static void failIfBuggy() {
        if (faults.contains("BUG")) {
            throw new IllegalStateException("a planted bug");
        }
    }
}
