package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

class PatrolTest {
    private final Scenario scenario = new Scenario("1 2 3");
    private final Cluster cluster = scenario.cluster;

    private static Region region(int number, String peers) {
        String start = number == 1 ? "" : "k" + (100_000 + number);
        return Fixture.region(number, start, "k" + (100_001 + number), peers);
    }

    private void put(int from, int until, String peers) {
        for (int number = from; number < until; number++) {
            cluster.regions().put(region(number, peers));
        }
    }

    /** Runs {@code count} patrol intervals and returns the number of regions checked. */
    private int ticks(Patrol patrol, int count) {
        return ticks(patrol, count, () -> false);
    }

    private int ticks(Patrol patrol, int count, BooleanSupplier enough) {
        int looked = 0;
        for (int i = 0; i < count; i++) {
            cluster.now(cluster.now() + 10);
            cluster.stores().all().forEach(s -> s.heartbeat(s.stats(), cluster.now()));
            looked += patrol.tick(DiagnosisListener.SILENT, enough);
        }
        return looked;
    }

    /**
     * The patrol's batch size is about a thousandth of the region count, between 128 and 8,192
     * (case R18).
     */
    @ParameterizedTest
    @CsvSource({"10, 128", "1024000, 1000", "100000000, 8192"})
    void aRoundHasAThousandBatches(int regions, int batch) {
        assertEquals(batch, Patrol.batch(regions));
    }

    @Test
    void checksEveryRegion() {
        put(1, 301, "1*,2,3");
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        assertEquals(300, ticks(patrol, 3));
        assertEquals(30, patrol.lastRoundMillis());
        assertEquals(300, patrol.check().fitCount());
        assertEquals(600, ticks(patrol, 6));
        assertEquals(300, patrol.check().fitCount(), "all were fine");
        assertEquals(
                0, patrol.tick(DiagnosisListener.SILENT, () -> false), "the interval is not over");
    }

    @Test
    void interruptedScanResumesWhereItStopped() {
        put(1, 201, "1*,2,3");
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        assertEquals(200, ticks(patrol, 200, () -> true));
        assertEquals(200, patrol.check().fitCount(), "each of them once");
    }

    /**
     * A split that the store ignores must not block repairs. This happens with TiDB's Unistore,
     * which cannot split at a given key: every cluster has a region label for its default keyspace,
     * and that label triggers such a split.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1*      | true  | add-rule-peer
                    1*,2,3L | true  | fix-peer-role
                    1*,2    | false | make-up-replica
                    # nothing else is to be done: the store may take its time
                    1*,2,3  | true  | labeler-split-region
                    """)
    void aSplitThatTheStoreIgnoresHoldsUpNoRepair(String peers, boolean rules, String next) {
        scenario.with(Setting.ENABLE_PLACEMENT_RULES, rules);
        KeySpan labelled = new KeySpan(Bytes.utf8("b"), Bytes.utf8("d"));
        cluster.labels(
                RegionLabels.NONE.with(List.of(), List.of(LabelRule.of("l", "k", "v", labelled))));
        put(1, 2, peers);
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        ticks(patrol, 990);
        assertEquals("labeler-split-region", operators.get(1).description());
        ticks(patrol, 20);
        assertEquals(next, operators.get(1).description());
    }

    @Test
    void submitsOperatorsThatARegionNeeds() {
        put(1, 3, "1*,2,3");
        put(3, 4, "1*,2");
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        ticks(patrol, 1);
        assertEquals("add-rule-peer", operators.get(3).description());
        assertNull(operators.get(1));
        int fits = patrol.check().fitCount();
        ticks(patrol, 5);
        assertEquals(fits, patrol.check().fitCount(), "a region with an operator is left alone");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void regionsRepairedTogetherAreSpread(boolean ruled) {
        scenario.with(Setting.ENABLE_PLACEMENT_RULES, ruled).store("4").store("5");
        // Disable the store limit, so that the test shows that store selection alone spreads the
        // new peers.
        scenario.with(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0);
        put(1, 5, "1*,2");
        OperatorController operators = new OperatorController(cluster);
        ticks(new Patrol(cluster, operators), 1);
        for (long store = 3; store <= 5; store++) {
            long coming = operators.influence(store).regions();
            assertTrue(coming == 1 || coming == 2, coming + " come to store " + store);
        }
    }

    @Test
    void healthyRegionsAreNotCheckedBeforeTheClusterIsKnown() {
        put(1, 10, "1*,2,3");
        Region fromDisk = region(10, "1*,2").toBuilder().reported(false).build();
        cluster.regions().put(fromDisk);
        cluster.regions().put(region(11, "1*,2").toBuilder().reported(false).build());
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        assertEquals(0, ticks(patrol, 400));
        assertFalse(patrol.prepared());
        cluster.regions().put(region(11, "1*,2,3"));
        assertTrue(ticks(patrol, 400) > 0);
        assertTrue(patrol.prepared());
    }

    /** Store 3 is nearly full, which the few regions in the cache do not show. */
    @Test
    void anEarlyRepairUsesOnlyStoresThatHaveReportedFreeSpace() {
        cluster.regions().put(region(1, "1*,2,3").toBuilder().reported(false).build());
        put(2, 3, "1*,2");
        long gib = 1L << 30;
        StoreStats full =
                new StoreStats(
                        100 * gib, 10 * gib, 90 * gib, 900, 0, 0, false, false, 0, Map.of(), 0, 0,
                        0, 0, 0, 0, 0);
        cluster.stores().get(3).heartbeat(full, cluster.now());
        Store unheard = new Store(StoreInfo.of(4, "store4", Map.of()));
        unheard.inherit(cluster.now());
        unheard.restoreLastHeartbeat(cluster.now());
        cluster.stores().put(unheard);
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        patrol.tick(DiagnosisListener.SILENT, () -> false);
        assertNull(operators.get(2));
        ticks(patrol, 1);
        assertEquals("add peer: store [4]", operators.get(2).brief());
        assertFalse(patrol.prepared());
    }

    @Test
    void aWaitingRegionIsNotCheckedAgainUntilItsLimitFreesUp() {
        scenario.with(Setting.DEFAULT_ADD_PEER_LIMIT, 15.0);
        for (int number = 1; number <= 500; number++) {
            Region region = region(number, "1*,2");
            cluster.regions().put(region.toBuilder().flow(RegionFlow.ofSize(96, 1)).build());
        }
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        ticks(patrol, 10);
        int fits = patrol.check().fitCount();
        ticks(patrol, 900);
        assertEquals(3, operators.running().size());
        assertTrue(patrol.check().fitCount() - fits <= 10, patrol.check().fitCount() + " fits");
    }

    @Test
    void startsAfterFiveMinutesWithoutEnoughHeartbeats() {
        cluster.regions().put(region(1, "1*,2,3").toBuilder().reported(false).build());
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        assertEquals(0, ticks(patrol, 1));
        cluster.now(cluster.now() + 300_000);
        assertEquals(1, ticks(patrol, 1));
    }

    @Test
    void haltedSchedulingChecksNoRegion() {
        put(1, 10, "1*,2");
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        scenario.with(Setting.HALT_SCHEDULING, true);
        assertEquals(0, ticks(patrol, 5));
        assertEquals(List.of("SchedulingHalted"), reasons(patrol, 1));
    }

    private List<String> reasons(Patrol patrol, long id) {
        List<String> reasons = new ArrayList<>();
        patrol.explain(
                cluster.regions().get(id),
                (by, reason, region, store) -> reasons.add(reason.text()));
        return reasons;
    }

    @Test
    void skipsRegionWithRunningOperator() {
        put(1, 2, "1*,2");
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        Region region = cluster.regions().get(1);
        assertEquals(
                1,
                patrol.explain(region, DiagnosisListener.SILENT).size(),
                "this is what will be done");
        ticks(patrol, 1);
        assertEquals(List.of("RegionHasOperator"), reasons(patrol, 1));
    }

    @Test
    void aTickIsBoundedHoweverMuchThereIsToDo() {
        put(1, 3_000, "1*,2,3");
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        patrol.check().fitCache().disable();
        patrol.changed(KeySpan.ALL);
        for (int i = 0; i < 50; i++) {
            int before = patrol.check().fitCount();
            ticks(patrol, 1);
            assertTrue(patrol.check().fitCount() - before <= 256 + 128 + 128);
        }
        assertTrue(patrol.lastRoundMillis() > 0, "the walk goes on while others wait");
    }

    @Test
    void regionsWithChangedRulesAreCheckedEarly() {
        put(1, 2_001, "1*,2,3");
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        ticks(patrol, 1);
        KeySpan last = region(2_000, "1*").span();
        Rule two = Rule.of("pd", "two", Rule.Role.VOTER, 2).withOrder(1, true).withSpan(last);
        scenario.rule(two);
        ticks(patrol, 2);
        assertNotNull(operators.get(2_000));
        assertEquals("remove-orphan-peer", operators.get(2_000).description());
    }

    @Test
    void regionIsRecheckedWhenItsStoreHasRoom() {
        put(1, 2, "1*,2");
        scenario.store("3/busy");
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        put(2, 2_000, "1*,2,3");
        ticks(patrol, 20);
        assertNull(operators.get(1));
        assertEquals(1, patrol.check().priorityCount());
        scenario.store("3");
        ticks(patrol, 1);
        assertNotNull(operators.get(1));
        assertEquals(0, patrol.check().pendingCount());
    }

    @Test
    void pendingRegionsTakeTurnsAndAreForgottenAfterThreeMinutes() {
        PendingRegions pending = new PendingRegions(cluster);
        for (long id = 1; id <= 5; id++) {
            pending.recheckSoon(id);
        }
        assertEquals(List.of(1L, 2L), pending.next(2));
        assertEquals(List.of(3L, 4L, 5L, 1L), pending.next(4));
        cluster.now(cluster.now() + 180_000);
        assertEquals(List.of(), pending.next(9));
        assertEquals(0, pending.size());
    }

    @Test
    void aChangedRangeIsTakenInParts() {
        put(1, 2_501, "1*,2,3");
        PendingRegions pending = new PendingRegions(cluster);
        ChangedRanges changed = new ChangedRanges(cluster);
        changed.add(new KeySpan(Bytes.utf8("k"), Bytes.EMPTY));
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            changed.tick(pending);
            changed.tick(pending);
            sizes.add(pending.size());
            cluster.now(cluster.now() + 100);
        }
        assertEquals(List.of(1_024, 2_048, 2_500, 2_500), sizes);
    }
}
