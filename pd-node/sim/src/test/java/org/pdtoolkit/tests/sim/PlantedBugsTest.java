package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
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
    private static final int SEEDS_MAX = Integer.getInteger("sim.search", 2000);
    private static final long NONE = -1;

    /**
     * Seeds that are tried first, for the bugs with the longest searches. A change to the server
     * can outdate one, which only costs time: the search then starts at 1, and prints the new seed.
     */
    private static final Map<Enum<?>, Long> KNOWN_SEEDS =
            Map.of(
                    PatchedBug.PROMISE_FORGOTTEN_AT_RESTART, 151L,
                    PatchedBug.TRANSFER_WITHOUT_STOPPING_TIMESTAMPS, 11L,
                    OperatorBug.REMOVAL_NOT_STORED, 50L,
                    OperatorBug.UNREGISTERED_STORES_IGNORED, 7L);

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void isFound(PlantedBug bug) {
        requireFound(bug, findSeedThatShows(bug, SEEDS_MAX));
    }

    @ParameterizedTest
    @EnumSource
    void isFound(PatchedBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found =
                product.call("tests.sim.PlantedBugsTest", "findSeedOf", bug.name(), SEEDS_MAX);
        requireFound(bug, (long) found);
    }

    /** Tagged long, because each bug loads and compiles the whole server again. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void isFoundInTheWholeServer(ServerBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found = product.call("tests.sim.PlantedBugsTest", "findServerSeed", bug.name());

        requireFound(bug, (long) found);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void isFoundByTheOperator(OperatorBug bug) {
        PatchedClasses product = new PatchedClasses("org.pdtoolkit.", bug.patches());
        Object found = product.call("tests.sim.PlantedBugsTest", "findOperatorSeed", bug.name());

        requireFound(bug, (long) found);
    }

    @Test
    void aBugInARestoreIsFound() {
        isFoundByTheOperator(OperatorBug.SECOND_RESTORE_REPEATS_TIMESTAMPS);
    }

    /** Fails in the normal suite when a change to production code outdates a patch. */
    @Test
    void patchesOfTheServerCompile() {
        for (ServerBug bug : ServerBug.values()) {
            assertDoesNotThrow(
                    () -> new PatchedClasses("org.pdtoolkit.", bug.patches()), bug.name());
        }
        for (OperatorBug bug : OperatorBug.values()) {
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
        assertEquals(NONE, (long) product.call("tests.sim.PlantedBugsTest", "findSeedOf", bug, 3));
    }

    /**
     * Searches for a seed that shows a bug. Called inside the class loader that holds the patched
     * production code.
     */
    static long findSeedOf(String name, int seeds) {
        PatchedBug bug = PatchedBug.valueOf(name);
        return findFailure(bug, bug::scenario, seeds, bug.violation());
    }

    /** Like {@link #findSeedOf}, for a seed of the whole server that fails as expected. */
    static long findServerSeed(String name) {
        ServerBug bug = ServerBug.valueOf(name);
        return findFailure(bug, ServerSimulation::new, SEEDS_MAX, bug.violation());
    }

    static long findOperatorSeed(String name) {
        OperatorBug bug = OperatorBug.valueOf(name);
        return findFailure(bug, bug::scenario, SEEDS_MAX, bug.violation());
    }

    private static long findSeedThatShows(PlantedBug bug, int seeds) {
        return findFailure(bug, seed -> new Simulation(seed, bug), seeds, "");
    }

    private static long findFailure(
            Enum<?> bug, LongFunction<Scenario> scenarios, int seeds, String violation) {
        LongStream known = LongStream.of(KNOWN_SEEDS.getOrDefault(bug, 1L));
        for (long seed :
                LongStream.concat(known, LongStream.rangeClosed(1, seeds)).distinct().toArray()) {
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
