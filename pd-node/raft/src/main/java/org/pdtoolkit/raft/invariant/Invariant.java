package org.pdtoolkit.raft.invariant;

import java.util.Locale;

/**
 * Cheap assertions that are always enabled. The {@code long} overloads avoid boxing, and the
 * message is formatted only on failure.
 */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @throws InvariantViolation with {@code message} if {@code condition} is false
     */
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new InvariantViolation(message);
        }
    }

    /** Like {@link #check(boolean, String)}, with one format argument. */
    public static void check(boolean condition, String format, long a) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, format, a));
        }
    }

    /** Like {@link #check(boolean, String)}, with two format arguments. */
    public static void check(boolean condition, String format, long a, long b) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, format, a, b));
        }
    }

    /** Like {@link #check(boolean, String)}, with three format arguments. */
    public static void check(boolean condition, String format, long a, long b, long c) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, format, a, b, c));
        }
    }
}
