package org.pdtoolkit.tests.support;

import java.util.Optional;

/**
 * The seeds of a test tagged "long" and "search", from {@code first} up to but excluding {@link
 * #end}.
 *
 * @param fresh whether these are the few seeds of a round of the search
 */
public record Seeds(long first, int count, boolean fresh) {
    /** Above the seeds of every full run. */
    private static final long FIRST_FRESH = 10_000_000;

    /** A round runs this fraction of the seeds of a full run. */
    private static final int FRACTION = 50;

    /** Returns the given seeds in a full run, and fewer in a round, which no other round gets. */
    public static Seeds ofLongRun(long first, int count) {
        return of(first, count, Optional.ofNullable(Long.getLong("test.slice")));
    }

    static Seeds of(long first, int count, Optional<Long> round) {
        int few = Math.max(1, count / FRACTION);
        return round.map(number -> new Seeds(FIRST_FRESH + number * few, few, true))
                .orElse(new Seeds(first, count, false));
    }

    public long end() {
        return first + count;
    }
}
