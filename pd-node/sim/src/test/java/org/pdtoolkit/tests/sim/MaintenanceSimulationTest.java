package org.pdtoolkit.tests.sim;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Seeds;

/** Runs the simulation of rolling store restarts with several seeds. */
@Tag("slow")
class MaintenanceSimulationTest {
    private static final int SEEDS = Integer.getInteger("sim.seeds", 3);
    private static final int LONG_SEEDS = 100;

    /** Activities that the seeds must reach; otherwise the invariants check nothing. */
    private static final List<String> REACHED =
            List.of(
                    "batch.zone",
                    "begin.granted to bob",
                    "begin.refused: maintenance",
                    "begin.refused: not_reported",
                    "begin.refused: store_down",
                    "fault.leader killed",
                    "repair.peers held",
                    "record.expired",
                    "region.peer added",
                    "region.split");

    private final SeedRunner runner =
            new SeedRunner(MaintenanceSimulationTest.class, MaintenanceSimulation::new);

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @Test
    void noRegionLosesItsQuorum() {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(1, SEEDS);
        runner.requireReached(REACHED, 1);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void noRegionLosesItsQuorumForLong() {
        Seeds seeds = Seeds.ofLongRun(1_000_000, LONG_SEEDS);
        runner.runAll(seeds);
        runner.requireReached(REACHED, seeds, 2);
    }
}
