package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.mutation.PatchedClasses;

/** Injects known bugs into the scheduling code and checks that the simulation detects each one. */
@Tag("slow")
class PlantedBugsTest {
    private static final int SEEDS = 120;

    private static void finds(PlantedBug bug) {
        PatchedClasses classes = new PatchedClasses("org.pdtoolkit.schedule.", bug.patches());
        String violation = (String) classes.call("sim.SimulationTest", "firstViolation", SEEDS);
        assertNotNull(violation, bug + " was not found");
        assertTrue(violation.contains(bug.symptom()), violation);
    }

    @Test
    void aBugIsFound() {
        finds(PlantedBug.OLD_REPORTS_COUNT);
    }

    @Test
    void aCommandToAnUnfitStoreIsFound() {
        finds(PlantedBug.TARGETS_ARE_CHECKED_ONCE);
    }

    /** Fails in CI when a change to production code outdates a patch. */
    @ParameterizedTest
    @EnumSource
    void everyPatchCompiles(PlantedBug bug) {
        assertDoesNotThrow(() -> new PatchedClasses("org.pdtoolkit.schedule.", bug.patches()));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everyBugIsFound(PlantedBug bug) {
        finds(bug);
    }
}
