package org.pdtoolkit.storage.tck;

import java.util.stream.LongStream;

/** The seeds of a rule tagged "long". */
final class LongRunSeeds {
    private static final long FIRST_FRESH = 10_000_000;
    private static final int FRESH = 2;

    private LongRunSeeds() {}

    /**
     * Returns the given seeds, or a few fresh ones if the system property {@code test.slice} has
     * the number of a commit, as in pd-toolkit's own CI.
     */
    static long[] of(long first, int count) {
        Long commit = Long.getLong("test.slice");
        long from = commit == null ? first : FIRST_FRESH + commit * FRESH;
        return LongStream.range(from, from + (commit == null ? count : FRESH)).toArray();
    }
}
