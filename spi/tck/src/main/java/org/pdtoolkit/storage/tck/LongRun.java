package org.pdtoolkit.storage.tck;

import java.util.stream.LongStream;

/**
 * The seeds and sizes of the rules tagged "long".
 *
 * <p>At full size such a rule takes very long with a backend that is slow to open. If the system
 * property {@code test.slice} has the number of a round, as in pd-toolkit's own release check, it
 * runs at about the size of the ordinary rule instead, on a seed that no other round gets.
 */
final class LongRun {
    private static final long FIRST_FRESH = 10_000_000;

    private LongRun() {}

    /** Returns {@code count} seeds that begin with {@code first}, or a fresh one in a round. */
    static long[] seeds(long first, int count) {
        Long round = round();
        return round == null
                ? LongStream.range(first, first + count).toArray()
                : new long[] {FIRST_FRESH + round};
    }

    static long seed(long fixed) {
        return seeds(fixed, 1)[0];
    }

    static int size(int full, int inRound) {
        return round() == null ? full : inRound;
    }

    private static Long round() {
        return Long.getLong("test.slice");
    }
}
