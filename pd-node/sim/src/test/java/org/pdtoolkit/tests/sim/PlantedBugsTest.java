package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.mutation.PatchedClasses;

/**
 * Verifies that the simulation detects each injected bug. Otherwise a passing run would prove
 * nothing.
 */
@Tag("slow")
class PlantedBugsTest {
    private static final int SEEDS_MAX = 1000;
    private static final long NONE = -1;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @ParameterizedTest
    @EnumSource
    void isFound(PlantedBug bug) {
        requireFound(bug, bug.firstSeed(), firstSeedThatShows(bug, bug.firstSeed(), SEEDS_MAX));
    }

    @ParameterizedTest
    @EnumSource
    void isFound(PatchedBug bug) {
        requireFound(bug, bug.firstSeed(), search(bug.patches(), bug.firstSeed(), SEEDS_MAX));
    }

    /**
     * Asserts that some seed exposed the bug. A change to production code can make the bug's
     * recorded seed pass. The test then tries further seeds, at about 0.25 s each, so update the
     * recorded seed when that happens.
     */
    private static void requireFound(Enum<?> bug, long first, long found) {
        assertNotEquals(NONE, found, "not found: " + bug);
        if (found != first) {
            System.out.println(
                    bug + " is shown by seed " + found + ", no longer by " + first + ": note it");
        }
    }

    @Test
    void theUnchangedProductPasses() {
        assertEquals(NONE, search(List.of(), 1, 3));
    }

    private static long search(List<PatchedClasses.Patch> patches, long first, int seeds) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", patches);
        return (long) product.call("tests.sim.PlantedBugsTest", "firstSeedOfThis", first, seeds);
    }

    /**
     * Searches for the first seed that fails. Called inside the class loader that holds the patched
     * production code.
     */
    static long firstSeedOfThis(long first, int seeds) {
        return firstSeedThatShows(Mutation.NONE, first, seeds);
    }

    private static long firstSeedThatShows(Mutation mutation, long first, int seeds) {
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                new Simulation(seed, mutation).run();
            } catch (AssertionError found) {
                return seed;
            }
        }
        return NONE;
    }
}
