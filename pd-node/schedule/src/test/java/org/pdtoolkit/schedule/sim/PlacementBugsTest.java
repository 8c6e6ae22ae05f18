package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.mutation.PatchedClasses;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/** Plants PD's known placement bugs, and checks that {@link PlacementSimulation} finds them. */
@Tag("slow")
class PlacementBugsTest {
    /** Turns admission off for one kind of operator, because it would stop the bug. */
    private static Patch unjudged(String description) {
        return PlantedBug.patch(
                "operator/Operator.java",
                "layoutChange = change;",
                "layoutChange = description.equals(\"%s\") ? LayoutChange.NONE : change;"
                        .formatted(description));
    }

    /** Searches from a seed that is known to find the bug. */
    private static void finds(int seed, String symptom, Patch... patches) {
        PatchedClasses classes = new PatchedClasses("org.pdtoolkit.schedule.", List.of(patches));
        String violation =
                (String) classes.call("sim.PlacementSimulationTest", "firstViolation", seed);
        assertNotNull(violation, "the bug was not found");

        assertTrue(violation.contains(symptom), violation);
    }

    @Test
    void balancingComparesOnlyIsolationScores() {
        finds(
                164,
                "balance-region-scheduler",
                unjudged("balance-region-scheduler"),
                PlantedBug.patch(
                        "cluster/Moves.java",
                        "if (!Isolation.shared(",
                        "if (true || !Isolation.shared("));
    }

    @Test
    void scatterChecksEachPeerAgainstTheOldLayout() {
        finds(
                203,
                "scatter-region",
                unjudged("scatter-region"),
                PlantedBug.patch(
                        "scheduler/RegionScatterer.java",
                        "fit = Replicas.fit(cluster, layout);",
                        "fit = Replicas.fit(cluster, region);"));
    }

    @Test
    void anEvictionTakesAnyVoter() {
        finds(
                3,
                "evict-leader-scheduler",
                PlantedBug.patch(
                        "operator/LayoutChange.java",
                        "!after.worseThan(judge.judge(region.peers(), best).violations())",
                        "true"),
                PlantedBug.patch(
                        "scheduler/LeaderEviction.java", "!best.contains(store.id())", "false"));
    }

    @Test
    void aDrainKeepsToOneMatching() {
        finds(
                61,
                "never gets a valid layout",
                PlantedBug.patch(
                        "checker/LayoutRepair.java",
                        "judge.judge(region).violations().wanted() == 0",
                        "judge.judge(region).violations().failing() > 0"));
    }

    @Test
    void aMergeIgnoresASplit() {
        finds(
                5,
                "outlasts the split",
                PlantedBug.patch(
                        "operator/OperatorController.java",
                        "&& isOlder(operator, region)",
                        "&& false"));
    }
}
