package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Seeds;

/** Runs {@link PlacementSimulation}. {@code -Dsim.first} and {@code -Dsim.seeds} select seeds. */
class PlacementSimulationTest {
    /** Returns the first violation in 300 seeds, or null. Called on code with a planted bug. */
    static String firstViolation(int first) {
        return LongStream.range(first, first + 300L)
                .mapToObj(PlacementSimulation::violation)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static void hold(Seeds seeds) {
        long first = Long.getLong("sim.first", seeds.first());
        List<String> violations =
                LongStream.range(first, first + Long.getLong("sim.seeds", seeds.count()))
                        .mapToObj(PlacementSimulation::violation)
                        .filter(Objects::nonNull)
                        .toList();
        assertTrue(
                violations.isEmpty(),
                () -> violations.size() + " seeds failed\n" + String.join("\n\n", violations));
    }

    @Test
    void theRulesHoldInTheFirstSeeds() {
        hold(new Seeds(1, 3, false));
    }

    @Test
    @Tag("slow")
    void noOperatorBreaksARuleAndEveryValidLayoutIsReached() {
        hold(new Seeds(1, 60, false));
    }

    @Test
    @Tag("long")
    @Tag("search")
    void theRulesHoldInThousandsOfSeeds() {
        hold(Seeds.ofLongRun(1, 2_000));
    }
}
