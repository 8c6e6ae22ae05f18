package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.tests.support.Seeds;

/** Runs the simulation of whole servers and their operator with many seeds. */
class OperatorSimulationTest {
    private static final int FEW_SEEDS = 3;
    private static final int SEEDS = Integer.getInteger("sim.seeds", 40);
    private static final int SEARCHED_SEEDS = 200;
    private static final int LONG_SEEDS = 2_000;
    private static final long FIRST = Long.getLong("sim.first", 1);

    /** The operator's actions and their effects, which the seeds of CI must all reach. */
    private static final List<String> ACTIONS =
            List.of(
                    "advice.Force",
                    "advice.Repair",
                    "advice.Restore",
                    "advice.Save",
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
                    "operator.restore.rescued snapshot",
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
    @Tag("slow")
    void invariantsHoldWhileTheOperatorWorks() {
        Long one = Long.getLong("sim.seed");
        if (one != null) {
            runner.runAll(one, 1);
            return;
        }
        runner.runAll(FIRST, SEEDS);
        // Which seeds reach a rare action changes with the code, so further seeds are searched.
        runner.search(ACTIONS, FIRST + SEEDS, SEARCHED_SEEDS - SEEDS);
        runner.requireReached(ACTIONS, 1);
    }

    @Test
    @Tag("slow")
    void recoverForcesAgainAfterASecondRestoreWithoutAQuorum() {
        runnerOf(OperatorSimulation::incidentWithoutDamage).runAll(45, 1);
    }

    @Test
    @Tag("slow")
    void recoverRescuesTheMemoryOfDamagedMembers() {
        SeedRunner damage = runnerOf(OperatorSimulation::deleteFiles);
        damage.runAll(FIRST, Integer.getInteger("sim.seeds", 2 * FEW_SEEDS));
        damage.requireReached(List.of("operator.restore.rescued snapshot"), 1);
    }

    @Test
    @Tag("slow")
    void noSlipOfACarelessOperatorSplitsTheCluster() {
        SeedRunner careless = runnerOf(run -> new Slips(run).any());
        List<String> effects =
                List.of(
                        "force.refused",
                        "contested.bootstrap",
                        "contested.restore",
                        "slip.older copy");
        int seeds = Integer.getInteger("sim.seeds", 2 * FEW_SEEDS);
        careless.runAll(FIRST, seeds);
        careless.search(effects, FIRST + seeds, SEARCHED_SEEDS);
        careless.requireReached(effects, 1);
    }

    @Test
    @Tag("slow")
    void anOlderCopyNeverMakesMembersAnswerDifferently() {
        SeedRunner copies = new SeedRunner(OperatorSimulationTest.class, OlderCopySimulation::new);
        copies.runAll(FIRST, SEEDS);
        copies.requireReached(List.of("write survives", "intact member stops"), FEW_SEEDS);
    }

    private static SeedRunner runnerOf(Consumer<OperatorSimulation> incident) {
        return new SeedRunner(
                OperatorSimulationTest.class, seed -> new OperatorSimulation(seed, incident));
    }

    @Test
    @Tag("slow")
    @Tag("long")
    @Tag("search")
    void invariantsHoldForLong() {
        Seeds seeds = Seeds.ofLongRun(1, LONG_SEEDS);
        runner.runAll(seeds);
        runner.requireReached(ACTIONS, seeds, 40);
        runner.requireReached(RARE, seeds, 200);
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

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aRepairDoesNotTakeANewVoterForAPermanentLearner(NewVoter kind) {
        SeedRunner early =
                new SeedRunner(OperatorSimulationTest.class, seed -> new EarlyRepair(seed, kind));
        early.runAll(1, FEW_SEEDS);
        early.requireReached(List.of("repair.data set aside"), 1);
        assertEquals(0, early.count("repair.stays a learner"));
    }

    private enum NewVoter {
        /** It is still a learner in the cluster. */
        JOINING,
        /** It was promoted and then removed, but its state store has lost the promotion. */
        JOINED,
        /** The same for a member that an earlier repair has added. */
        REPAIRED
    }

    /** A member is repaired during or just after its time as a learner. */
    private static final class EarlyRepair extends OperatorSimulation {
        private final NewVoter kind;

        EarlyRepair(long seed, NewVoter kind) {
            super(seed);
            this.kind = kind;
        }

        @Override
        void meetIncidents() {
            hosts.stopStepFaults();
            members.heal();
            hosts.sleep(10);
            List<Node> others = List.copyOf(members.nodes);
            if (others.size() < 3) {
                return;
            }
            Node node = hosts.add();
            if (kind == NewVoter.REPAIRED) {
                procedures.repair(node, others, true);
            } else {
                procedures.addByJoin(node);
            }
            if (kind != NewVoter.JOINING) {
                long added = members.leaderOr(null).runtime().appliedIndex();
                hosts.start(node);
                awaitFirst(
                        "applies its addition",
                        one -> one == node && one.runtime().appliedIndex() >= added);
                // The restart syncs the state in which the member is a learner.
                hosts.stop(node);
                hosts.start(node);
                hosts.sleep(3);
                hosts.stop(node);
                node.setDisk(node.disk().afterPowerLoss(SimulatedDisk.Survivors.NONE, 0));
                procedures.remove(node.memberId());
            }
            procedures.repair(node, others, true);
            hosts.start(node);
        }
    }

    @Test
    @Tag("slow")
    void twoRestoresOfOneBackupDoNotMixTheirFirstEntries() {
        SeedRunner rivals = new SeedRunner(OperatorSimulationTest.class, RivalRestores::new);
        rivals.runAll(1, 2 * FEW_SEEDS);
        rivals.requireReached(List.of("incident.rival restores"), FEW_SEEDS);
    }

    @Test
    @Tag("slow")
    void aSeedIsDeterministic() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(runner.run(seed), runner.run(seed), "seed " + seed);
        }
    }
}
