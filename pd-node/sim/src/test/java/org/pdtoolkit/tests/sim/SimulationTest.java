package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.tests.support.Seeds;

/** Runs the cluster simulation with many seeds. */
class SimulationTest {
    private static final int FEW_SEEDS = 5;
    private static final int SEEDS = Integer.getInteger("sim.seeds", 250);
    private static final int LONG_SEEDS = 20_000;
    private static final long LONG_FIRST = 1_000_000;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    private final SeedRunner runner =
            new SeedRunner(SimulationTest.class, seed -> new Simulation(seed, Mutation.NONE));

    @Test
    void theDefaultsAreThoseOfPdNode() {
        NodeConfig config =
                ((LoadResult.Start) ConfigLoader.load(new String[0], Map.of())).config();
        assertEquals(
                new MemberSettings(
                        config.tickMillis(),
                        config.electionTicks(),
                        config.preVote(),
                        config.find(EtcdKeys.INITIAL_ELECTION_TICK_ADVANCE).orElseThrow(),
                        config.leaseSeconds(),
                        config.tsoSaveIntervalMillis(),
                        MemberSettings.NO_QUOTA,
                        config.localTso()),
                MemberSettings.DEFAULTS);
    }

    @Test
    void promisesHoldForAFewSeeds() {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(1, FEW_SEEDS);
        requireOperations(FEW_SEEDS);
    }

    @Test
    @Tag("slow")
    void promisesHoldUnderFaults() {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(1, SEEDS);
        for (QuorumGuard.Kind kind : QuorumGuard.Kind.values()) {
            String what = "op.member " + kind;
            assertTrue(runner.count(what) > SEEDS / 20, "hardly any " + what);
        }
        requireOperations(SEEDS);
        runner.requireReached(
                List.of(
                        "op.tso held",
                        "op.tso relayed",
                        "op.tso local",
                        "op.refused by the quota",
                        "start.other settings"),
                SEEDS / 10);
        assertTrue(runner.count("start.defaults") > runner.count("start.other settings"));
    }

    private void requireOperations(int seeds) {
        assertTrue(runner.count("op.kv") > seeds * 200L, "the faults left nothing to check");
        assertTrue(runner.count("op.tso") > seeds * 200L, "the faults left nothing to check");
    }

    @Test
    @Tag("slow")
    @Tag("long")
    @Tag("search")
    void promisesHoldForLong() {
        runner.runAll(Seeds.ofLongRun(SEEDS + 1L, SEEDS));
        runner.runAll(Seeds.ofLongRun(LONG_FIRST, LONG_SEEDS));
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aSeedIsDeterministic(long seed) {
        assertEquals(runner.run(seed), runner.run(seed));
    }
}
