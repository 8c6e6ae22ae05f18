package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.function.LongFunction;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.mutation.PatchedClasses;
import org.pdtoolkit.tests.support.LongSlice;

/**
 * Verifies that the simulation detects each injected bug. Otherwise a passing run would prove
 * nothing.
 */
@Tag("slow")
class PlantedBugsTest {
    private static final int SEEDS_MAX = Integer.getInteger("sim.search", 2000);
    private static final long NONE = -1;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @ParameterizedTest
    @EnumSource
    void isFound(PlantedBug bug) {
        requireFound(bug, firstSeedThatShows(bug, SEEDS_MAX));
    }

    @ParameterizedTest
    @EnumSource
    void isFound(PatchedBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found =
                product.call("tests.sim.PlantedBugsTest", "firstSeedOf", bug.name(), SEEDS_MAX);
        requireFound(bug, (long) found);
    }

    /** Tagged long, because each bug loads and compiles the whole server again. */
    @Tag("long")
    @Tag(LongSlice.SHARED)
    @ParameterizedTest
    @MethodSource("serverBugs")
    void isFoundInTheWholeServer(ServerBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found =
                product.call("tests.sim.PlantedBugsTest", "firstServerSeed", bug.violation());

        requireFound(bug, (long) found);
    }

    static List<ServerBug> serverBugs() {
        return LongSlice.share(List.of(ServerBug.values()));
    }

    @ParameterizedTest
    @EnumSource
    void isFoundByTheOperator(OperatorBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found = product.call("tests.sim.PlantedBugsTest", "firstOperatorSeed", bug.name());

        requireFound(bug, (long) found);
    }

    /** Fails in the normal suite when a change to production code outdates a patch. */
    @Test
    void patchesOfTheServerCompile() {
        for (ServerBug bug : ServerBug.values()) {
            assertDoesNotThrow(
                    () -> new PatchedClasses("org.pdtoolkit.", bug.patches()), bug.name());
        }
    }

    /**
     * Asserts that a seed in the range exposed the bug. A late seed calls for a better scenario.
     */
    private static void requireFound(Enum<?> bug, long found) {
        assertNotEquals(NONE, found, "not found: " + bug);
        System.out.println(bug + " is found by seed " + found);
    }

    @Test
    void theUnchangedProductPasses() {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", List.of());
        String bug = PatchedBug.CONFIGURATION_NOT_STORED.name();
        assertEquals(NONE, (long) product.call("tests.sim.PlantedBugsTest", "firstSeedOf", bug, 3));
    }

    /**
     * Searches for the first seed that fails. Called inside the class loader that holds the patched
     * production code.
     */
    static long firstSeedOf(String name, int seeds) {
        PatchedBug bug = PatchedBug.valueOf(name);
        return firstFailure(bug::scenario, seeds, "");
    }

    /** Like {@link #firstSeedOf}, for a seed of the whole server that fails as expected. */
    static long firstServerSeed(String violation) {
        return firstFailure(ServerSimulation::new, SEEDS_MAX, violation);
    }

    static long firstOperatorSeed(String name) {
        OperatorBug bug = OperatorBug.valueOf(name);
        return firstFailure(bug::scenario, SEEDS_MAX, bug.violation());
    }

    private static long firstSeedThatShows(Mutation mutation, int seeds) {
        return firstFailure(seed -> new Simulation(seed, mutation), seeds, "");
    }

    private static long firstFailure(
            LongFunction<Scenario> scenarios, int seeds, String violation) {
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                scenarios.apply(seed).run();
            } catch (AssertionError found) {
                if (String.valueOf(found.getMessage()).contains(violation)) {
                    return seed;
                }
            }
        }
        return NONE;
    }
}
