package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Runs the simulation of whole servers and their operator with many seeds. */
class OperatorSimulationTest {
    private static final int FEW_SEEDS = 3;
    private static final int SEEDS = Integer.getInteger("sim.seeds", 40);
    private static final int LONG_SEEDS = 2_000;
    private static final long FIRST = Long.getLong("sim.first", 1);

    /** The operator's actions and their effects, which the seeds of CI must all reach. */
    private static final List<String> ACTIONS =
            List.of(
                    "advice.Force",
                    "advice.Repair",
                    "advice.Restore",
                    "advice.UpdateUrls",
                    "gc.hold released",
                    "history.bootstrapped by wiped members",
                    "history.forced",
                    "history.restored",
                    "host lost at a step",
                    "incident.join fails",
                    "incident.old member returns",
                    "old member.excluded",
                    "operator.move one",
                    "operator.restore.older backup",
                    "operator.restore.same backup again",
                    "recover.EMPTY_CLUSTER",
                    "repair.data set aside",
                    "store.unknown to PD");

    /** The steps at which a crash must happen at least once in 200 runs. */
    private static final List<String> RARE =
            List.of(
                    "crash at.address change",
                    "crash at.catching up",
                    "crash at.first leader after force",
                    "crash at.first start after restore",
                    "crash at.forced start",
                    "crash at.join",
                    "crash at.member update",
                    "crash at.repair's addition",
                    "crash at.repair's removal",
                    "crash at.set aside",
                    "power loss in.repair",
                    "power loss in.restore");

    private final SeedRunner runner =
            new SeedRunner(OperatorSimulationTest.class, OperatorSimulation::new);

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.toLevel(System.getProperty("sim.log"), Level.OFF));
    }

    /** Runs the first seeds, or only the one that {@code -Dsim.seed} names. */
    @Test
    void invariantsHoldForAFewSeeds() {
        Long one = Long.getLong("sim.seed");
        runner.runAll(one == null ? 1 : one, one == null ? FEW_SEEDS : 1);
    }

    @Test
    @Tag("slow")
    void invariantsHoldWhileTheOperatorWorks() {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(FIRST, SEEDS);
        runner.requireReached(ACTIONS, 1);
    }

    @Test
    @Tag("slow")
    void recoverForcesAgainAfterASecondRestoreWithoutAQuorum() {
        runner.runAll(45, 1);
    }

    @Test
    @Tag("slow")
    @Tag("long")
    void invariantsHoldForLong() {
        runner.runAll(1, LONG_SEEDS);
        runner.requireReached(ACTIONS, LONG_SEEDS / 40);
        runner.requireReached(RARE, LONG_SEEDS / 200);
    }

    /** The empty directory gets the id of the initial member again, which the repair removed. */
    @Test
    @Tag("slow")
    void aRepairedMemberCanLoseItsDiskAndBeRepairedAgain() {
        SeedRunner twice = new SeedRunner(OperatorSimulationTest.class, WipeAfterRepair::new);
        twice.runAll(1, FEW_SEEDS);
        twice.requireReached(List.of("node.ended, being removed"), 1);
    }

    private static final class WipeAfterRepair extends OperatorSimulation {
        WipeAfterRepair(long seed) {
            super(seed);
        }

        @Override
        void meetIncidents() {
            hosts.stopStepFaults();
            members.heal();
            hosts.sleep(10);
            Node node = members.nodes.get(0);
            if (members.nodes.size() > 1) {
                hosts.stop(node);
                procedures.repair(node, members.nodes, true);
                hosts.start(node);
                hosts.sleep(10);
                hosts.wipe(node);
            }
        }
    }

    @Test
    @Tag("slow")
    void aMemberThatLacksAcknowledgedEntriesExitsAndIsRepaired() {
        SeedRunner rolledBack = new SeedRunner(OperatorSimulationTest.class, OlderCopy::new);
        rolledBack.runAll(1, FEW_SEEDS);
        rolledBack.requireReached(List.of("node.refused to start", "advice.Repair"), 1);
    }

    /** A follower restarts with an older copy of its directory, which its handshake hides. */
    private static final class OlderCopy extends OperatorSimulation {
        OlderCopy(long seed) {
            super(seed);
        }

        @Override
        void meetIncidents() {
            hosts.stopStepFaults();
            members.heal();
            hosts.sleep(10);
            if (members.nodes.size() > 1) {
                Node node = hosts.all(any -> !any.runtime().consensus().leading()).get(0);
                SimulatedDisk older = node.disk().afterKill();
                hosts.sleep(10);
                hosts.stop(node);
                node.setDisk(older);
                members.histories.onEmptied(node);
                hosts.start(node);
                hosts.sleep(5);
                world.check(node.toString().contains("has lost data"), node::toString);
                // The next leader would not know what the member has acknowledged.
                hosts.start(node);
                world.check(node.toString().contains("If this is the last copy"), node::toString);
            }
        }
    }

    @Test
    @Tag("slow")
    void aSeedIsDeterministic() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(runner.run(seed), runner.run(seed), "seed " + seed);
        }
    }
}
