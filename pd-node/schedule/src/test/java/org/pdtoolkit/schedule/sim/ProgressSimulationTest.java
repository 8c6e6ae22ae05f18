package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Seeds;

/** Runs {@link ProgressSimulation}. {@code -Dsim.first} and {@code -Dsim.seeds} select seeds. */
class ProgressSimulationTest {
    /** Returns the first violation in 200 seeds, or null. Called on code with a planted bug. */
    static String firstViolation(int first) {
        return LongStream.range(first, first + 200L)
                .mapToObj(ProgressSimulation::violation)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static void finish(int seeds) {
        finish(seeds, false);
    }

    private static void finish(int seeds, boolean twoSites) {
        finish(new Seeds(1, seeds, false), twoSites);
    }

    private static void finish(Seeds seeds, boolean twoSites) {
        long first = Long.getLong("sim.first", seeds.first());
        List<String> violations =
                LongStream.range(first, first + Long.getLong("sim.seeds", seeds.count()))
                        .mapToObj(seed -> ProgressSimulation.violation(seed, twoSites))
                        .filter(Objects::nonNull)
                        .toList();
        assertTrue(
                violations.isEmpty(),
                () -> violations.size() + " seeds failed\n" + String.join("\n\n", violations));
    }

    /**
     * Seeds with an eviction that cancels a drain on a slow store, an unsafe promotion, better
     * locations on a stalled store, and surplus voters beside leaving ones.
     */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1_409, 1_492, 1_593, 361, 622, 828})
    void rareSeedsFinish(long seed) {
        assertNull(ProgressSimulation.violation(seed));
    }

    /** The slow stores of these seeds have a backlog of minutes when the limits' bound ends. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {174, 11_788_728, 11_788_731})
    void theBoundIncludesTheBacklogOfASlowStore(long seed) {
        assertNull(ProgressSimulation.violation(seed, true));
    }

    @Test
    void theFirstSeedsFinish() {
        finish(3);
    }

    @Test
    @Tag("slow")
    void everyPossibleDrainAndRepairFinishes() {
        finish(200);
    }

    @Test
    @Tag("slow")
    void withTwoSitesRepairsFinishAndTheStateReturnsToSync() {
        finish(40, true);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void thousandsOfSeedsFinish() {
        finish(Seeds.ofLongRun(1, 2_000), false);
        finish(Seeds.ofLongRun(1, 400), true);
    }
}
