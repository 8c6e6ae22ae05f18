package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

class DisabledRulesTest {
    /** The table of test cases. The MAX column is the {@code max-replicas} setting. */
    private static final String CASES =
            """
            ID  | STORES               | MAX | REGION   | DONE
            R1  | 1:4 2:3 3:2 4:1      | 3   | 1*,2     | make-up-replica HIGH AL4 PL4
            R2  | 1:4 2:3 3:2 4:1/down | 3   | 1*,2     | make-up-replica HIGH AL3 PL3
            R4  | 1:4 2:3 3:2 4:1      | 3   | 1*,2,3,4 | remove-extra-replica TL1>2 RP1
            R5  | 1 2 3/down 4         | 2   | 1*,3d,4  | remove-extra-down-replica HIGH RP3
            R7  | 1/removing 2 3 4     | 3   | 2*,1p,3  | replace-offline-replica HIGH AL4 PL4 RP1
            R8 | 1/removing 2 | 1 | 1* | replace-offline-replica HIGH AL2 PL2 TL1>2 RP1
            R9  | 1 2 3/gone 4         | 3   | 1*,2,3   | make-up-replica HIGH AL4 PL4
            R5  | 1 2 3/removing       | 2   | 1*,2,3   | remove-extra-offline-replica HIGH RP3
            R5  | 1 2 3 4              | 3   | 1*,2,3,4L | remove-extra-replica RP4
            R11 | 1/down 2/removing 3 4 | 3 | 1d,2*,3 | replace-down-replica HIGH TL2>3 AL4 PL4 RP1
            R14 | 1 2 3                | 3   | 1*,2,3L  | promote-learner PL3
            R14 | 1 2 3                | 3   | 1*,2,3Lp | none
            """;

    private static Scenario scenario(String stores) {
        return new Scenario(stores)
                .with(Setting.ENABLE_PLACEMENT_RULES, false)
                .with(Setting.ENABLE_JOINT_CONSENSUS, false);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = CASES)
    void aRegionKeepsItsReplicas(String id, String stores, long max, String peers, String done) {
        assertEquals(done, scenario(stores).with(Setting.MAX_REPLICAS, max).nextOperator(peers));
    }

    /** A store that is receiving too many snapshots gets no new peer (case R2). */
    @Test
    void aStoreWithManySnapshotsIsSpared() {
        Scenario scenario = scenario("1:4 2:3 3:2 4:1").with(Setting.MAX_SNAPSHOT_COUNT, 2L);
        Store store = scenario.cluster.stores().get(4);
        StoreStats s = store.stats();
        StoreStats receiving =
                new StoreStats(
                        s.capacityBytes(),
                        s.availableBytes(),
                        s.usedBytes(),
                        0,
                        0,
                        3,
                        false,
                        false,
                        0,
                        Map.of(),
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0);
        store.heartbeat(receiving, scenario.cluster.now());
        assertEquals("make-up-replica HIGH AL3 PL3", scenario.nextOperator("1*,2"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ENABLE_REMOVE_DOWN_REPLICA | 1 2 3/down 4 | 1*,2,3d | none
                    ENABLE_REPLACE_OFFLINE_REPLICA | 1 2 3/removing 4 | 1*,2,3 | none
                    ENABLE_REPLACE_OFFLINE_REPLICA | 1 2 3/down 4 | 1*,2,3d | replace-down-replica
                    ENABLE_MAKE_UP_REPLICA | 1 2/removing 3 | 1*,2 | replace-offline-replica
                    """)
    void aSwitchStopsOnlyItsOwnRepair(Setting off, String stores, String peers, String done) {
        assertEquals(
                done, scenario(stores).with(off, false).nextOperator(peers).replaceAll(" .*", ""));
    }

    @Test
    void noLabelExcludesAStore() {
        Scenario scenario = scenario("1 2");
        Fixture.store(scenario.cluster, 3, Map.of("exclusive", "yes", "$pool", "a"));
        assertEquals("make-up-replica HIGH AL3 PL3", scenario.nextOperator("1*,2"));
        assertEquals("none", scenario.nextOperator("1*,2,3"));
    }

    @Test
    void promotionsHaveTheirOwnPauseAndNoLimit() {
        Scenario scenario = scenario("1 2 3 4").with(Setting.REPLICA_SCHEDULE_LIMIT, 0L);
        scenario.check().pause(Checker.REPLICA, 1_000);
        assertEquals("promote-learner PL3", scenario.nextOperator("1*,2,3L"));
        assertEquals("none", scenario.nextOperator("1*,2,3,4L"));
        scenario.check().pause(Checker.LEARNER, 1_000);
        assertEquals("none", scenario.nextOperator("1*,2,3L"));
    }

    /** Adding missing replicas and removing extra replicas can each be disabled (case R3). */
    @Test
    void eachRepairCanBeSwitchedOff() {
        Scenario scenario = scenario("1 2 3 4").with(Setting.ENABLE_MAKE_UP_REPLICA, false);
        assertEquals("none", scenario.nextOperator("1*,2"));
        scenario.with(Setting.ENABLE_REMOVE_EXTRA_REPLICA, false);
        assertEquals("none", scenario.nextOperator("1*,2,3,4"));
    }

    /**
     * When the leader's peer is replaced, the leadership does not move to a store with the
     * reject-leader label property (case R6).
     */
    @Test
    void aStoreThatRejectsLeadersGetsNone() {
        Scenario scenario =
                scenario("1/removing 2z2 3 4")
                        .with(Setting.REJECT_LEADER_LABELS, List.of("zone=z2"));
        assertEquals(
                "replace-offline-replica HIGH TL1>3 AL4 PL4 RP1", scenario.nextOperator("1*,2,3"));
    }

    /**
     * A down peer is replaced in its own zone if possible. Otherwise it moves to another zone,
     * unless {@code isolation-level} forbids that (case R10).
     */
    @Test
    void aLostPeerStaysInItsZoneIfItCan() {
        Scenario scenario =
                scenario("1z1 2z1 3z2 4z3/down 5z3").with(Setting.LOCATION_LABELS, List.of("zone"));
        String done = "replace-down-replica HIGH ";
        assertEquals(done + "AL5 PL5 RP4", scenario.nextOperator("1*,3,4d"));
        scenario.store("5z3/down");
        assertEquals(done + "AL2 PL2 RP4", scenario.nextOperator("1*,3,4d"));
        scenario.with(Setting.ISOLATION_LEVEL, "zone");
        assertEquals("none", scenario.nextOperator("1*,3,4d"));
    }

    /**
     * A peer moves to a store with better isolation, unless location replacement is disabled (case
     * R12).
     */
    @Test
    void peersMoveApart() {
        Scenario scenario =
                scenario("1z1r1h1:9 2z1r1h1:8 3z1r1h1:5 4z1r1h1:4 5z1r1h2 6z1r2h1 7z2r1h1")
                        .with(Setting.LOCATION_LABELS, List.of("zone", "rack", "host"));
        assertEquals("move-to-better-location AL6 PL6 TL1>2 RP1", scenario.nextOperator("1*,2,7"));
        scenario.with(Setting.ENABLE_LOCATION_REPLACEMENT, false);
        assertEquals("none", scenario.nextOperator("1*,2,7"));
    }

    /**
     * If the best isolated store is busy, the region waits for it instead of using a worse store
     * (case R13).
     */
    @Test
    void aRegionWaitsForTheBestPlace() {
        Scenario scenario =
                scenario("1z1 2z2 3z2 4z3/busy").with(Setting.LOCATION_LABELS, List.of("zone"));
        assertEquals("none", scenario.nextOperator("1*,2"));
        assertTrue(scenario.check().pending().isQueued(1));
        assertFalse(scenario.check().waitsForStores(1));
    }
}
