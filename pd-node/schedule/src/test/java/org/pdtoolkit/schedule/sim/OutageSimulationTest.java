package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.ClusterSnapshot;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** Compares verdicts with what happens when the stores stop. {@code -Doutage.seeds} runs more. */
@Tag("slow")
class OutageSimulationTest {
    private static final int SEEDS = Integer.getInteger("outage.seeds", 1_000);

    @Test
    void theVerdictAgreesWithStoppingTheStores() {
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            OutageSimulation cluster = new OutageSimulation(seed);
            Set<Long> stores = cluster.chooseStores();
            OutageVerdict verdict = cluster.ask(stores, true);
            if (verdict.safe()) {
                cluster.hesitate();
            }
            // A no may be cautious only about the future, or about what PD cannot know.
            OutageVerdict definite = verdict.accepting(Cause.OPERATOR);
            if (cluster.tiflashInDoubt()) {
                definite = definite.accepting(Cause.LAST_TIFLASH_REPLICA);
            }
            boolean lagInDoubt = cluster.lagInDoubt();
            boolean outage = cluster.stop(stores);
            String context = "seed " + seed + ": " + verdict;
            assertFalse(verdict.safe() && outage, "a wrong yes at " + context);
            assertTrue(
                    outage || lagInDoubt || definite.safe() || definite.undecided(),
                    "a wrong no at " + context);
            counts.merge(verdict.safe() ? "yes" : outage ? "no" : "cautious no", 1, Integer::sum);
            verdict.problems().forEach(problem -> counts.merge(problem.cause(), 1, Integer::sum));
        }
        System.out.println(SEEDS + " clusters: " + counts);
        assertTrue(counts.get("yes") > SEEDS / 4 && counts.get("no") > SEEDS / 4, counts::toString);
        assertTrue(counts.get("cautious no") < SEEDS / 6, counts::toString);
        for (Cause cause :
                List.of(
                        Cause.NO_QUORUM,
                        Cause.MAJORITY,
                        Cause.JOINT_STATE,
                        Cause.WITNESS,
                        Cause.STORE_DOWN,
                        Cause.STORE_SILENT,
                        Cause.STORE_UNKNOWN,
                        Cause.STORE_FULL,
                        Cause.STORE_CATCHING_UP,
                        Cause.PENDING_PEER,
                        Cause.OPERATOR,
                        Cause.LAST_TIFLASH_REPLICA,
                        Cause.NOT_REPORTED,
                        Cause.KEY_RANGE_HOLE)) {
            assertTrue(counts.containsKey(cause.word()), "no cluster had " + cause);
        }
    }

    @Test
    void withTwoSitesTheVerdictAgreesWithGroupCommit() {
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            OutageSimulation cluster = new OutageSimulation(seed, true);
            Set<Long> stores = cluster.chooseStores();
            OutageVerdict verdict = cluster.ask(stores, true);
            verdict.problems().forEach(problem -> counts.merge(problem.cause(), 1, Integer::sum));
            if (!verdict.safe() && verdict.allowingAsync().safe()) {
                assertTrue(
                        verdict.has(Cause.DR_WOULD_SWITCH)
                                || cluster.hasOperators()
                                || !cluster.commitsWithout(stores),
                        "a wrong no at seed " + seed + ": " + verdict);
                cluster.allowAsync(stores);
                verdict = cluster.ask(stores, true);
                assertEquals("async", verdict.drState(), "seed " + seed);
            }
            if (verdict.safe()) {
                assertTrue(
                        cluster.commitsWithout(stores),
                        "a wrong yes at seed " + seed + ": " + verdict);
                counts.merge("yes in " + verdict.drState(), 1, Integer::sum);
            }
        }
        System.out.println(SEEDS + " clusters with two sites: " + counts);
        assertTrue(
                counts.get("yes in sync") > SEEDS / 5 && counts.get("yes in async") > SEEDS / 20,
                counts::toString);
        assertTrue(
                counts.keySet().containsAll(List.of("dr_waiting", "dr_switching", "dr_cut_off")),
                counts::toString);
    }

    @Test
    void withTwoSitesAnApprovedStopSurvivesPdsReaction() {
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            OutageSimulation cluster = new OutageSimulation(seed, true);
            Set<Long> stores = seed % 2 == 0 ? cluster.chooseRacks() : cluster.chooseStores();
            OutageVerdict verdict = cluster.ask(stores, true);
            if (verdict.safe() && verdict.drState().equals("sync") && !stores.isEmpty()) {
                assertTrue(
                        cluster.commitsWhileStopped(stores),
                        "a wrong yes at seed " + seed + ": " + verdict);
                counts.merge("yes", 1, Integer::sum);
            } else if (!verdict.safe() && verdict.accepting(Cause.DR_WOULD_SWITCH).safe()) {
                counts.merge(
                        cluster.commitsWhileStopped(stores) ? "cautious no" : "no",
                        1,
                        Integer::sum);
            }
        }
        System.out.println(SEEDS + " long stops with two sites: " + counts);
        assertTrue(
                counts.get("yes") > SEEDS / 10 && counts.getOrDefault("no", 0) > SEEDS / 200,
                counts::toString);
    }

    @Test
    void withoutTheWaitForHeartbeatsSomeYesIsWrong() {
        assertTrue(
                LongStream.range(0, SEEDS)
                        .anyMatch(seed -> {
                            OutageSimulation cluster = new OutageSimulation(seed);
                            Set<Long> stores = cluster.chooseStores();
                            return cluster.ask(stores, false).safe() && cluster.stop(stores);
                        }));
    }

    @Test
    void theFaultToleranceNamesExactlyTheZonesThatMayNotStop() {
        int compared = 0;
        for (long seed = 0; seed < SEEDS / 10; seed++) {
            OutageSimulation cluster = new OutageSimulation(seed);
            ClusterSnapshot snapshot = cluster.snapshot();
            if (!snapshot.okToStop(List.of()).safe()) {
                continue;
            }
            FaultTolerance.Level zones = snapshot.tolerance().levels().get(2);
            for (String zone : List.of("z0", "z1", "z2")) {
                long atRisk =
                        zones.risks().stream()
                                .filter(risk -> risk.domain().equals(zone))
                                .mapToLong(FaultTolerance.Risk::regions)
                                .sum();
                long refused =
                        snapshot.okToStop(cluster.zone(zone)).problems().stream()
                                .mapToLong(OutageVerdict.Problem::count)
                                .sum();
                assertEquals(refused, atRisk, "seed " + seed + ", " + zone);
                compared++;
            }
        }
        assertTrue(compared > SEEDS / 10, compared + " zones compared");
    }
}
