package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Seeds;

/** Runs the simulation of whole servers with many seeds. */
class ServerSimulationTest {
    private static final int FEW_SEEDS = 4;
    private static final int SEEDS = Integer.getInteger("sim.seeds", 8);
    private static final int LONG_SEEDS = 2_000;
    private static final long LONG_FIRST = 1_000_000;

    /** Activities that every few runs must reach; otherwise the invariants check nothing. */
    private static final List<String> FREQUENT =
            List.of(
                    "leader.started scheduling",
                    "id.allocation checked",
                    "operator.finished",
                    "region.peer added",
                    "region.peer removed",
                    "region.split",
                    "region file.reloaded",
                    "gc.safe point advanced",
                    "gc.held by a barrier",
                    "refused.advance into the future",
                    "ok.set config",
                    "refused.set config",
                    "refused.add operator");

    /** Activities that need a coincidence, and happen at least once in 50 runs. */
    private static final List<String> RARE =
            List.of(
                    "restore",
                    "store.drained and buried",
                    "store.declared failed",
                    "ok.start recovery",
                    "refused.start recovery",
                    "recovery.voters demoted",
                    "recovery.region recreated",
                    "operator.canceled as unsafe",
                    "region.merged",
                    "region file.write to a full disk",
                    "gc.burst of barriers",
                    "ok.create keyspace",
                    "refused.create keyspace",
                    "refused.delete store",
                    "refused.delete store with force",
                    "refused.restart removed store",
                    "refused.set barrier",
                    "fault.power loss",
                    "node.gave up on a disk error");

    private final SeedRunner runner =
            new SeedRunner(ServerSimulationTest.class, ServerSimulation::new);

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @Test
    @Tag("slow")
    void invariantsHoldUnderFaults() {
        runSeeds(SEEDS);
    }

    @Test
    @Tag("slow")
    void storedRegionsNeverReplaceSyncedOnes() {
        SeedRunner races = new SeedRunner(ServerSimulationTest.class, RegionLoadSimulation::new);
        races.runAll(1, FEW_SEEDS);
        races.requireReached(List.of(RegionLoadSimulation.RACE), 1);
    }

    /** Runs the first {@code count} seeds, or only the one that {@code -Dsim.seed} names. */
    private void runSeeds(int count) {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(1, count);
        runner.requireReached(FREQUENT, 1);
    }

    @Test
    @Tag("slow")
    @Tag("long")
    @Tag("search")
    void invariantsHoldForLong() {
        Seeds seeds = Seeds.ofLongRun(LONG_FIRST, LONG_SEEDS);
        runner.runAll(seeds);
        runner.requireReached(FREQUENT, seeds, 2);
        runner.requireReached(RARE, seeds, 50);
    }

    @Test
    @Tag("slow")
    void aSeedIsDeterministic() {
        for (long seed = 1; seed <= 2; seed++) {
            assertEquals(runner.run(seed), runner.run(seed), "seed " + seed);
        }
    }
}
