package org.pdtoolkit.tests.support;

import java.util.List;
import java.util.stream.Stream;

/**
 * The timing of members in tests that are not about elections. With the default election timeout, a
 * leader answers "not leader" as soon as a busy machine delays its followers by 0.7 s.
 */
public final class Elections {
    public static final int SLOW_SECONDS = 5;

    /**
     * Keeps the leader in place. A single member still starts at once, and a new cluster of three
     * after about a second.
     */
    public static final List<String> SLOW =
            List.of("--election-interval=" + SLOW_SECONDS + "s", "--lease=20");

    private Elections() {}

    /** Returns {@link #SLOW} and further flags. */
    public static List<String> slowWith(String... flags) {
        return Stream.concat(SLOW.stream(), Stream.of(flags)).toList();
    }
}
