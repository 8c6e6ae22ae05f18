package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Seeds;

/** Runs {@link Simulation} with many seeds. */
class SimulationTest {
    private static final int SEEDS = 30;
    private static final int MANY_SEEDS = 2_000;

    /**
     * Runs the simulation with the given number of seeds and returns the first invariant violation,
     * or null if there is none. Called on code into which a {@link PlantedBug} was injected.
     */
    static String firstViolation(int seeds) {
        return firstViolationIn(new Seeds(0, seeds, false));
    }

    private static String firstViolationIn(Seeds seeds) {
        for (long seed = seeds.first(); seed < seeds.end(); seed++) {
            String violation = Simulation.violation(seed);
            if (violation != null) {
                return violation;
            }
        }
        return null;
    }

    /**
     * Regression seeds, in each of which a large region moved back and forth between two stores.
     */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {144, 514})
    void largeRegionsDoNotOscillate(long seed) {
        assertNull(Simulation.violation(seed));
    }

    @Test
    @Tag("slow")
    void regionsAreRepairedAndNothingIsLost() {
        assertNull(firstViolation(SEEDS));
    }

    @Test
    @Tag("long")
    @Tag("search")
    void thousandsOfSeedsAreFine() {
        assertNull(firstViolationIn(Seeds.ofLongRun(0, MANY_SEEDS)));
    }
}
