package org.pdtoolkit.schedule.store;

/**
 * Implements store limit v2: limits the snapshot data that a store has in flight. Each {@link
 * Priority} has its own sliding window, a budget in MiB. An operator may also use free capacity in
 * the windows of lower priorities.
 */
final class SnapshotWindows {
    private static final long DEFAULT_MIB = 100;

    /** A sliding window with at least this much free capacity accepts a snapshot of any size. */
    private static final long ROOM_MIB = 10;

    private static final double PROPORTIONAL_GAIN = 20;
    private static final double INTEGRAL_GAIN = 10;

    private final long[] sizes = new long[Priority.values().length];
    private final long[] used = new long[sizes.length];
    private double errors;

    SnapshotWindows() {
        resize(DEFAULT_MIB);
    }

    private void resize(long lowest) {
        for (int i = 0; i < sizes.length; i++) {
            sizes[i] = Math.max(ROOM_MIB, lowest >> i);
        }
    }

    private boolean open(int window) {
        return used[window] + ROOM_MIB <= sizes[window];
    }

    /**
     * Returns the index of the sliding window to charge a snapshot to, or -1 if there is none.
     * Among the windows that this priority may use, picks the lowest-priority one with free
     * capacity.
     */
    private int openFor(Priority priority) {
        for (int i = 0; i <= priority.ordinal(); i++) {
            if (open(i)) {
                return i;
            }
        }
        return -1;
    }

    boolean allows(Priority priority) {
        return openFor(priority) >= 0;
    }

    void take(long mib, Priority priority) {
        int window = openFor(priority);
        if (window >= 0) {
            used[window] += mib;
        }
    }

    void release(long mib) {
        long rest = mib;
        for (int i = used.length - 1; i >= 0 && rest > 0; i--) {
            long freed = Math.min(rest, used[i]);
            used[i] -= freed;
            rest -= freed;
        }
    }

    /**
     * Adjusts the limit on in-flight snapshot data, based on how long a snapshot took. Does nothing
     * while the lowest-priority sliding window has free capacity, because then the limit has not
     * delayed any operator.
     *
     * @param error the feedback signal; positive if the store was fast and can send more snapshots
     *     concurrently
     */
    void feedback(double error) {
        if (open(0)) {
            return;
        }
        errors += error;
        resize(Math.max(DEFAULT_MIB, (long) (PROPORTIONAL_GAIN * error + INTEGRAL_GAIN * errors)));
    }

    long used(Priority priority) {
        return used[priority.ordinal()];
    }

    long size(Priority priority) {
        return sizes[priority.ordinal()];
    }
}
