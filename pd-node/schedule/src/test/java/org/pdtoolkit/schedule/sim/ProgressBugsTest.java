package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.mutation.PatchedClasses;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/** Plants waits without an end, and checks that {@link ProgressSimulation} finds them. */
@Tag("slow")
class ProgressBugsTest {
    private static Patch patch(String file, String text, String replacement) {
        return new Patch(Path.of("src/main/java/org/pdtoolkit/schedule", file), text, replacement);
    }

    /** Searches from a seed that is known to find the bug. */
    private static void finds(int seed, String symptom, String reason, Patch... patches) {
        PatchedClasses classes = new PatchedClasses("org.pdtoolkit.schedule.", List.of(patches));
        String violation =
                (String) classes.call("sim.ProgressSimulationTest", "firstViolation", seed);
        assertNotNull(violation, "the bug was not found");
        assertTrue(violation.contains(symptom) && violation.contains(reason), violation);
    }

    @Test
    void aDrainWaitsForStoresThatAreNeverPicked() {
        finds(
                108,
                "is not drained",
                "STORE_SCORE_DISALLOWED",
                patch("checker/StorePicker.java", "better.isEmpty() ?", "true ?"),
                patch("checker/StorePicker.java", "!available.contains(store)", "true"),
                patch("checker/StoreWaits.java", " - leaving.leavingMillis(cluster.now())", ""));
    }

    @Test
    void aNewLeaderWaitsForADeadStoreAgain() {
        finds(
                47,
                "is not repaired",
                "STORE_DISCONNECTED",
                patch("store/Store.java", "silent(now) && lastHeartbeat != NEVER", "false"));
    }
}
