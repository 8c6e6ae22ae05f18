package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.pdtoolkit.tests.support.Seeds;

/** Runs a {@link Scenario} with many seeds, and adds up what happened in the runs. */
final class SeedRunner {
    /** The number of seeds between progress reports. */
    private static final int PROGRESS = 250;

    /** Stop after this many failures, because one bug usually fails many seeds. */
    private static final int FAILURES_MAX = 10;

    /** A search tries this many times the runs that an activity needs on average. */
    private static final int SEARCH_FACTOR = 10;

    private final Class<?> test;
    private final LongFunction<Scenario> scenarios;
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private long events;
    private long nanos;

    /**
     * @param test the test class that repeats a single seed when given {@code -Dsim.seed}
     */
    SeedRunner(Class<?> test, LongFunction<Scenario> scenarios) {
        this.test = test;
        this.scenarios = scenarios;
    }

    long count(String what) {
        return counts.getOrDefault(what, 0L);
    }

    /** Fails unless each activity has happened at least {@code times} times in all runs. */
    void requireReached(List<String> activities, long times) {
        List<String> missed = activities.stream().filter(what -> count(what) < times).toList();
        assertEquals(List.of(), missed, "activities that happened fewer than " + times + " times");
    }

    /**
     * Fails unless each activity has happened once in {@code runs} runs on average. Fresh seeds are
     * too few for an average, so the following seeds are searched until each has happened once.
     */
    void requireReached(List<String> activities, Seeds seeds, int runs) {
        if (seeds.fresh()) {
            search(activities, seeds.end(), SEARCH_FACTOR * runs);
        }
        requireReached(activities, seeds.fresh() ? 1 : seeds.count() / runs);
    }

    /** Runs up to {@code count} seeds, until each activity has happened. */
    void search(List<String> activities, long first, int count) {
        for (long seed = first;
                seed < first + count && activities.stream().anyMatch(what -> count(what) == 0);
                seed++) {
            run(seed);
        }
    }

    void runAll(Seeds seeds) {
        runAll(seeds.first(), seeds.count());
    }

    void runAll(long first, int count) {
        List<AssertionError> failures = new ArrayList<>();
        for (int done = 0; done < count && failures.size() < FAILURES_MAX; done++) {
            if (done > 0 && done % PROGRESS == 0) {
                report(done);
            }
            try {
                run(first + done);
            } catch (AssertionError failure) {
                System.out.println(failure.getMessage());
                failures.add(failure);
            }
        }
        report(count);
        assertAll(
                failures.stream()
                        .map(failure ->
                                () -> {
                                    throw failure;
                                }));
    }

    /** Runs one seed and returns the hash of its events. */
    long run(long seed) {
        Scenario simulation = scenarios.apply(seed);
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed "
                            + seed
                            + ": "
                            + failure.getMessage()
                            + "; repeat it with: scripts/test "
                            + test.getSimpleName()
                            + " -Dsim.seed="
                            + seed
                            + "; members "
                            + simulation,
                    failure);
        }
        World world = simulation.world();
        world.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        events += world.events();
        nanos += world.now();
        return world.trace();
    }

    private void report(int seeds) {
        System.out.printf(
                Locale.ROOT,
                "simulation: seeds=%d hours=%.2f events=%d %s%n",
                seeds,
                nanos / 3.6e12,
                events,
                counts);
    }
}
