package org.pdtoolkit.tests.bench.soak;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * The values that a stored item may have, given one writer that writes 1, 2, 3 and so on. A write
 * without a response may take effect at any later time, because it can wait in a paused member.
 *
 * <p>Not thread-safe.
 */
final class Register {
    private final Set<Long> unacknowledged = new TreeSet<>();
    private long attempted;

    /** The last value that was acknowledged or read; 0 before the first. */
    private long current;

    /** Returns the next value to write. */
    long next() {
        unacknowledged.add(++attempted);
        return attempted;
    }

    void acknowledged(long value) {
        unacknowledged.remove(value);
        current = value;
    }

    /**
     * Checks the result of a read, and returns false if an acknowledged write was lost.
     *
     * @param wasRead tests whether the read returned the given value
     */
    boolean accepts(LongPredicate wasRead) {
        if (wasRead.test(current)) {
            return true;
        }
        for (long value : unacknowledged) {
            if (wasRead.test(value)) {
                acknowledged(value);
                return true;
            }
        }
        return current == 0;
    }

    @Override
    public String toString() {
        return current + (unacknowledged.isEmpty() ? "" : " or one of " + unacknowledged);
    }
}
