package org.pdtoolkit.storage.support;

import java.util.List;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.Space;

/**
 * Argument checks that the storage interfaces require, shared so that all backends report the same
 * errors.
 *
 * <p>Thread-safe.
 */
public final class Contract {
    private Contract() {}

    /**
     * Validates that {@code entries} can be appended to a log whose indexes are {@code [first,
     * last]}. See rule LOG-03.
     *
     * @throws IllegalArgumentException if the entries are not consecutive or start outside {@code
     *     [first, last + 1]}
     */
    public static void requireConsecutive(List<LogRecord> entries, long first, long last) {
        if (entries.isEmpty()) {
            return;
        }
        long expected = entries.get(0).index();
        if (expected < first || expected > last + 1) {
            throw new IllegalArgumentException(
                    "cannot append to the log: the first entry's index "
                            + expected
                            + " is outside the allowed range ["
                            + first
                            + ", "
                            + (last + 1)
                            + "]");
        }
        for (LogRecord entry : entries) {
            if (entry.index() != expected) {
                throw new IllegalArgumentException(
                        "log entries are not consecutive: got index "
                                + entry.index()
                                + ", expected "
                                + expected);
            }
            expected++;
        }
    }

    /**
     * Checks that {@code index} is in {@code [lowest, highest]}.
     *
     * @throws IndexOutOfBoundsException if it is not
     */
    public static void requireIndex(long index, long lowest, long highest) {
        if (index < lowest || index > highest) {
            throw new IndexOutOfBoundsException(
                    "log index "
                            + index
                            + " is outside the allowed range ["
                            + lowest
                            + ", "
                            + highest
                            + "]");
        }
    }

    /**
     * Checks that a log with the entries {@code [first, last]} contains the range {@code [from,
     * until)}.
     *
     * @throws IndexOutOfBoundsException if it does not
     */
    public static void requireRange(long from, long until, long first, long last) {
        if (from < first || until < from || until > last + 1) {
            throw new IndexOutOfBoundsException(
                    "["
                            + from
                            + ", "
                            + until
                            + ") is outside the log range ["
                            + first
                            + ", "
                            + (last + 1)
                            + ")");
        }
    }

    /**
     * Checks that the applied index does not decrease. See rule ORD-05.
     *
     * @throws IllegalArgumentException if {@code next} has a lower index than {@code now}
     */
    public static void requireForward(AppliedState now, AppliedState next) {
        if (next.index() < now.index()) {
            throw new IllegalArgumentException(
                    "applied index must not decrease from " + now.index() + " to " + next.index());
        }
    }

    /**
     * Validates a write passed to {@code OrderedStore.replace}. See rule ORD-07.
     *
     * @throws IllegalArgumentException if the write is not a put into {@code HISTORY} or {@code
     *     META}
     */
    public static void requireReplacement(Batch.Write write) {
        if (write.value() == null || write.space() == Space.REGIONS) {
            throw new IllegalArgumentException(
                    "OrderedStore.replace accepts only puts into the key spaces HISTORY"
                            + " and META, got "
                            + write);
        }
    }
}
