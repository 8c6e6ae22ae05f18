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

/** The simulation finds each of these bugs: else it would prove nothing about their absence. */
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
     * Another change of the product may move a bug to other seeds: then the search takes longer, a
     * quarter of a second a seed, until the new one is written beside the bug.
     */
    private static void requireFound(Enum<?> bug, long first, long found) {
        assertNotEquals(NONE, found, "not found: " + bug);
        if (found != first) {
            System.out.println(
                    bug + " is shown by seed " + found + ", no longer by " + first + ": note it");
        }
    }

    @Test
    void theUnchangedProductIsNotAccused() {
        assertEquals(NONE, search(List.of(), 1, 3));
    }

    private static long search(List<PatchedClasses.Patch> patches, long first, int seeds) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", patches);
        return (long) product.call("tests.sim.PlantedBugsTest", "firstSeedOfThis", first, seeds);
    }

    /** Called in the loader of the product that is looked at. */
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
