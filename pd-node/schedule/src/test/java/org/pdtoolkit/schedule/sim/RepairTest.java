package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.checker.StoreWaits;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.forecast.ClusterChange;
import org.pdtoolkit.schedule.forecast.ClusterStatus;
import org.pdtoolkit.schedule.forecast.Forecast;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.sim.RepairRig.Move;
import org.pdtoolkit.schedule.sim.RepairRig.Shape;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/**
 * The order, the number and the cost of repairs in virtual time. {@code -Drepair.seed} selects
 * other placements.
 */
@Tag("slow")
class RepairTest {
    private static final long SEED = Long.getLong("repair.seed", 1);
    private static final long MINUTE = 60_000;

    /** The time that the default add-peer limit takes for one peer. */
    private static final long PEER_MILLIS = 4_000;

    /** The longest time that a {@link SimWorld} takes for one move. */
    private static final long MOVE_MILLIS = 30_000;

    /** Stops the stores, and returns when they are Down and every region has reported it. */
    private static void lose(RepairRig rig, long... stores) {
        rig.set(Setting.HALT_SCHEDULING, true);
        for (long store : stores) {
            rig.world.dead.put(store, rig.now);
        }
        rig.run(RepairRig.DOWN_MILLIS + 1_000);
        rig.set(Setting.HALT_SCHEDULING, false);
    }

    private static void assertAtMost(double limit, double actual, String what) {
        assertTrue(actual <= limit, what + ": " + actual + ", expected at most " + limit);
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, 64",
        "ZONES, 64",
        "CONSTRAINT, 64",
        "TIFLASH, 64",
        "RULES_OFF, 64",
        "UNEQUAL, 64",
        "PLAIN, 4"
    })
    void regionsOneFailureFromAnOutageAreRepairedFirst(Shape shape, long slots) {
        RepairRig rig = new RepairRig(shape, SEED, 10, 5, 120);
        rig.set(Setting.REPLICA_SCHEDULE_LIMIT, slots);
        lose(rig, 1, 2);
        int critical = rig.regions(region -> rig.lost(region) == 2).size();
        assertTrue(critical >= 10, "too few regions have a peer on both stores");
        rig.until(
                10 * MINUTE,
                () -> rig.moves.stream().filter(move -> move.lost() == 2).count() == critical);
        // The last critical regions cannot use every store, and others take the spare capacity.
        assertAtMost(1.2 * critical + 4, rig.moves.size(), "repairs");
        rig.until(30 * MINUTE, () -> rig.peers(1) + rig.peers(2) == 0);
        assertEquals(rig.moves.size(), rig.ids, "one id for each move");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "RULES_OFF"})
    void lostReplicasAreRepairedBeforeAStoreIsDrained(Shape shape) {
        RepairRig rig = new RepairRig(shape, SEED, 8, 3, 120);
        lose(rig, 1);
        int lost = rig.peers(1);
        rig.delete(2);
        rig.until(
                10 * MINUTE,
                () -> rig.moves.stream().filter(move -> move.lost() == 1).count() == lost);
        assertAtMost(1.2 * lost + 4, rig.moves.size(), "moves");
    }

    /** The only target in zone 1 is closed by its limit, so its regions stay urgent. */
    @Test
    void regionsWithoutATargetDoNotDelayOthers() {
        RepairRig rig = new RepairRig(Shape.ZONES, SEED, 6, 3, 200);
        rig.set(Setting.ISOLATION_LEVEL, "zone");
        lose(rig, 1);
        rig.cluster.limits().rate(4, Change.ADD_PEER, 1e-4);
        rig.delete(2);
        int peers = rig.peers(2);
        rig.until(peers * PEER_MILLIS + MOVE_MILLIS, () -> rig.peers(2) == 0);
        assertTrue(rig.peers(1) >= peers - 5, "the urgent regions are still waiting");
    }

    @Test
    void regionsWithoutAQuorumDoNotUseUpTheScheduleLimit() {
        RepairRig rig = new RepairRig(Shape.PLAIN, SEED, 6, 3, 120);
        rig.set(Setting.REPLICA_SCHEDULE_LIMIT, 8L);
        lose(rig, 1, 2);
        rig.delete(1);
        rig.delete(2);
        assertTrue(rig.regions(region -> rig.lost(region) == 2).size() >= 8);
        rig.until(6 * MINUTE, () -> rig.regions(region -> rig.lost(region) == 1).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "TIFLASH", "RULES_OFF"})
    void idsAndChecksFollowTheMoves(Shape shape) {
        RepairRig rig = new RepairRig(shape, SEED, 5, 3, 400);
        rig.set(Setting.REGION_SCHEDULE_LIMIT, 0L);
        rig.delete(1);
        rig.cluster.limits().rate(1, Change.REMOVE_PEER, 3);
        rig.run(1_000);
        long[] built = new long[1];
        rig.pd.diagnosisListener(
                new DiagnosisListener() {
                    @Override
                    public void onSkipped(String by, Reason reason, long regionId, long storeId) {}

                    @Override
                    public void onChecked(String by, boolean found) {
                        built[0] += found ? 1 : 0;
                    }
                });
        rig.run(MINUTE);
        assertEquals(4, rig.moves.size());
        assertEquals(3, built[0], "operators built in a minute");
        rig.regions(region -> true)
                .forEach(region -> rig.pd.patrol().explain(region, DiagnosisListener.SILENT));
        assertEquals(4, rig.ids);
    }

    @ParameterizedTest
    @EnumSource
    void aReplacedStoreIsCopiedOnce(Shape shape) {
        RepairRig rig = new RepairRig(shape, SEED, 6, 3, 120);
        int peers = rig.peers(1);
        long mib = rig.mib(1);
        rig.addStore(7, 1);
        Outcome.Plan plan = forecastDrain(rig, 1);
        rig.moves.clear();
        rig.delete(1);
        long millis = rig.until(peers * PEER_MILLIS + MOVE_MILLIS, () -> rig.peers(1) == 0);
        assertEquals(1, plan.seconds() * 1e3 / (double) millis, 0.15, "forecast time / real time");
        assertEquals(mib, plan.sizeMib());
        rig.run(2 * MINUTE);
        assertAtMost(1.1 * peers, rig.moves.size(), "moves");
        assertEquals(1, (double) rig.mib(7) / (double) mib, 0.07, "share on the new store");
    }

    private static Outcome.Plan forecastDrain(RepairRig rig, long id) {
        Cluster after = metadata(rig.cluster);
        Store store = after.stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
        after.limits().rate(id, Change.REMOVE_PEER, 1e8);
        ClusterChange change = new ClusterChange(metadata(rig.cluster), after);
        return new Forecast(change, ClusterStatus.of(rig.pd))
                .of(rig.cluster.regions().snapshot())
                .plan();
    }

    private static Cluster metadata(Cluster cluster) {
        Cluster copy = new Cluster(() -> 0, new SplittableRandom(0));
        copy.settings(cluster.settings());
        copy.rules(cluster.rules());
        cluster.stores().all().forEach(store -> copy.stores().put(new Store(store.info())));
        return copy;
    }

    /** Replaces the first stores with a different number of new ones. */
    @ParameterizedTest
    @CsvSource({"PLAIN, 2, 2", "ZONES, 3, 3", "PLAIN, 2, 1", "UNEQUAL, 2, 2"})
    void severalStoresAreReplacedTogether(Shape shape, int deleted, int added) {
        RepairRig rig = new RepairRig(shape, SEED, 9, 3, 180);
        rig.moves.clear();
        int peers = 0;
        for (long id = 1; id <= deleted; id++) {
            peers += rig.peers(id);
            rig.delete(id);
        }
        for (long id = 1; id <= added; id++) {
            rig.addStore(10 + id, id);
        }
        rig.run(8 * MINUTE);
        assertEquals(0, rig.peers(1) + rig.peers(deleted));
        assertAtMost(1.15 * peers, rig.moves.size(), "moves");
    }

    @Test
    void aReplacedTiFlashStoreIsCopiedOnce() {
        RepairRig rig = new RepairRig(Shape.TIFLASH, SEED, 4, 3, 120);
        rig.addStore(103, Map.of("engine", "tiflash"));
        rig.moves.clear();
        rig.delete(101);
        rig.run(7 * MINUTE);
        assertEquals(0, rig.peers(101));
        assertAtMost(66, rig.moves.size(), "moves");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "UNEQUAL"})
    void aScaleInUsesAllStores(Shape shape) {
        RepairRig rig = new RepairRig(shape, SEED, 7, 3, 280);
        int peers = rig.peers(1);
        rig.delete(1);
        rig.until(peers * PEER_MILLIS / 5 + MOVE_MILLIS, () -> rig.peers(1) == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostReplicasDoNotWaitForTheNewStore(boolean deleted) {
        RepairRig rig = new RepairRig(Shape.PLAIN, SEED, 6, 3, 240);
        lose(rig, 1);
        rig.addStore(7, 1);
        if (deleted) {
            rig.delete(1);
        }
        rig.until(rig.peers(1) * PEER_MILLIS / 4 + MOVE_MILLIS, () -> rig.peers(1) == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "limit", "drops peers"})
    void aDrainDoesNotWaitForAStuckStore(String trouble) {
        RepairRig rig = new RepairRig(Shape.PLAIN, SEED, 6, 3, 240);
        rig.set(Setting.REGION_SCHEDULE_LIMIT, 0L);
        rig.addStore(7, 1);
        switch (trouble) {
            case "dead" -> rig.world.dead.put(7L, rig.now);
            case "limit" -> rig.cluster.limits().rate(7, Change.ADD_PEER, 0.5);
            default -> rig.stuck.add(7L);
        }
        rig.delete(1);
        // The operators of the first minute wait for their timeout.
        rig.until(4 * MINUTE, () -> rig.peers(1) <= 17);
        rig.until(30 * MINUTE, () -> rig.peers(1) == 0);
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, false",
        "ZONES, false",
        "RULES_OFF, false",
        "TIFLASH, false",
        "PLAIN, true"
    })
    void repairsResumeSoonAfterALeaderChange(Shape shape, boolean drain) {
        RepairRig rig = new RepairRig(shape, SEED, 6, 3, 240);
        if (drain) {
            rig.delete(1);
        } else {
            rig.world.dead.put(1L, rig.now);
            rig.set(Setting.HALT_SCHEDULING, true);
            rig.run(2 * RepairRig.DOWN_MILLIS);
            rig.set(Setting.HALT_SCHEDULING, false);
        }
        rig.addStore(50, 2);
        rig.set(Setting.MERGE_SCHEDULE_LIMIT, 8L);
        rig.set(Setting.MAX_MERGE_REGION_SIZE, 100L);
        rig.set(Setting.SPLIT_MERGE_INTERVAL, 0L);
        rig.moves.clear();
        rig.changeLeader();
        rig.until(5_000, () -> !rig.moves.isEmpty());
        while (rig.cluster.regions().reported() < 200) {
            assertFalse(rig.pd.patrol().prepared());
            for (Operator operator : rig.pd.operators().running()) {
                assertTrue(operator.description().startsWith("replace-"), operator::toString);
                Region region = rig.cluster.regions().get(operator.regionId());
                assertTrue(rig.cluster.regions().reported(region));
            }
            rig.run(1_000);
        }
    }

    /** The stored heartbeat is older than the limit, as it can be for any store. */
    @Test
    void aNewLeaderDoesNotReplaceAStoreThatHasJustFailed() {
        RepairRig rig = new RepairRig(Shape.PLAIN, SEED, 6, 3, 120);
        rig.world.dead.put(1L, rig.now);
        rig.run(20_000);
        rig.changeLeader();
        rig.run(RepairRig.DOWN_MILLIS - 21_000);
        assertEquals(List.<Move>of(), rig.moves);
        rig.until(25_000, () -> !rig.moves.isEmpty());
    }

    @Test
    void theWaitForTheNewStoreEnds() {
        RepairRig rig = new RepairRig(Shape.PLAIN, SEED, 6, 3, 120);
        rig.set(Setting.REGION_SCHEDULE_LIMIT, 0L);
        rig.set(Setting.DEFAULT_ADD_PEER_LIMIT, 1.0);
        rig.addStore(7, 1);
        rig.moves.clear();
        rig.delete(1);
        rig.run(StoreWaits.DRAIN_MILLIS - MINUTE);
        assertTrue(rig.moves.stream().allMatch(move -> move.store() == 7));
        rig.until(10 * MINUTE, () -> rig.peers(1) == 0);
    }
}
