package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.StoreStats;

class BalanceRegionTest {
    private static SchedulerFixture crowd(String regions) {
        int[] counts = Stream.of(regions.split(" ")).mapToInt(Integer::parseInt).toArray();
        return new SchedulerFixture()
                .set(Setting.ENABLE_PLACEMENT_RULES, false)
                .set(Setting.MAX_REPLICAS, 1L)
                .leading(10, counts);
    }

    private static Scheduler scheduler(SchedulerFixture crowd) {
        return new BalanceRegion(crowd.cluster, crowd.operators, Map.of());
    }

    /** Returns the source and target store of the move, taken from the operator's summary text. */
    private static String move(SchedulerFixture crowd) {
        List<Operator> found = crowd.rounds(scheduler(crowd));
        return found.isEmpty()
                ? "none"
                : found.get(0).brief().replaceAll("[^0-9]+", " ").strip().replace(" ", " to ");
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | REGIONS     | WEIGHTS    | STATES     | EXPECTED
                    G-a | 6 8 8 16    | 1 1 1 1    |            | 4 to 1
                    G-a | 6 6 8 16    | 1 1 1 1    | 1=removing | 4 to 2
                    G-a | 6 6 8 16    | 1 1 1 1    | 1=busy     | 4 to 2
                    G-d | 10 10 10 10 | .5 .9 1 2  |            | 1 to 4
                    G-d | 10 10 10 30 | .5 .9 1 2  |            | 1 to 3
                    -   | 10 10 10 10 | 1 1 1 1    |            | none
                    """)
    void regionsGoWhereThereIsRoom(
            String id, String regions, String weights, String states, String expected) {
        SchedulerFixture crowd = crowd(regions);
        String[] weight = weights.split(" ");
        for (int i = 0; i < weight.length; i++) {
            crowd.store(i + 1).weights(1, Double.parseDouble(weight[i]));
        }
        for (String state : states == null ? new String[0] : states.split(" ")) {
            crowd.state(Long.parseLong(state.split("=")[0]), state.split("=")[1]);
        }
        assertEquals(expected, move(crowd), id);
    }

    /** A region that is larger than the size difference between the two stores is not moved. */
    @Test
    void skipsMoveThatWouldReverseTheImbalance() {
        SchedulerFixture crowd = crowd("0 8");
        crowd.put(Fixture.region(1, "a", "b", "{1*}"), 200);
        assertEquals("none", move(crowd));
        crowd.put(Fixture.region(2, "b", "c", "{1*}"), 50);
        assertEquals(2, crowd.rounds(scheduler(crowd)).get(0).regionId());
    }

    /**
     * Store 1's free space has just changed to equal that of store 2. No region may move, although
     * store 1's moving average of free space still lags behind.
     */
    @ParameterizedTest
    @ValueSource(longs = {600, 1_000})
    void recentSpaceChangeCausesNoFurtherMoves(long freeGibBefore) {
        SchedulerFixture crowd = crowd("100 100");
        for (int i = 0; i < 60; i++) {
            reportFree(crowd, 1, i < 59 ? freeGibBefore : 800);
            reportFree(crowd, 2, 800);
        }
        assertEquals("none", move(crowd));
    }

    private static void reportFree(SchedulerFixture crowd, long storeId, long gib) {
        StoreStats stats = StoreStats.ofSpace(1_024L << 30, gib << 30, 1L << 30);
        crowd.store(storeId).heartbeat(stats, crowd.cluster.now());
    }

    /**
     * The scheduler prefers large regions. Half of the regions here are small, so a purely random
     * pick would move a small region half of the time.
     */
    @Test
    void smallRegionsAreMovedSeldom() {
        SchedulerFixture crowd = crowd("100 0").lead(1, 100, 2);
        int small = 0;
        for (int i = 0; i < 300; i++) {
            long id = crowd.rounds(scheduler(crowd)).get(0).regionId();
            small += crowd.cluster.regions().get(id).flow().sizeMib() == 2 ? 1 : 0;
        }
        assertTrue(small > 0 && small < 100, small + " of 300");
    }

    /**
     * The average region size must not be rounded down: at 9.99 MiB, a tolerance of 10 regions is
     * 99 MiB, not 90.
     */
    @Test
    void theToleranceIsOfRegionsOfTheExactAverageSize() {
        SchedulerFixture crowd =
                crowd("100 99").lead(2, 1, 8).set(Setting.TOLERANT_SIZE_RATIO, 10.0);
        assertEquals(99, Tolerance.regionMib(crowd.cluster));
    }

    /**
     * The two stores differ only by the size of region 1 and a little free space. Moving region 1
     * would just reverse the imbalance, so the scheduler must not pick it.
     */
    @Test
    void aRegionThatChangesNothingStays() {
        SchedulerFixture crowd = crowd("3 3");
        crowd.put(Fixture.region(1, "a", "b", "{1*}"), 200);
        long gib = 1L << 30;
        StoreStats fuller = StoreStats.ofSpace(100 * gib, 89 * gib, 11 * gib);
        crowd.store(1).heartbeat(fuller, crowd.cluster.now());
        for (int i = 0; i < 40; i++) {
            assertNotEquals(1, crowd.rounds(scheduler(crowd)).get(0).regionId());
        }
    }

    @Test
    void replicasNeverComeCloserTogether_Gb_Gc() {
        SchedulerFixture crowd =
                new SchedulerFixture()
                        .set(Setting.ENABLE_PLACEMENT_RULES, false)
                        .set(Setting.LOCATION_LABELS, List.of("zone", "rack", "host"));
        store(crowd, 1, 15, "z1 r1 h1");
        store(crowd, 2, 14, "z1 r2 h1");
        store(crowd, 3, 13, "z1 r2 h2");
        crowd.put(Fixture.region(1, "a", "g", "{1*,2,3}"), 10);
        assertEquals("none", move(crowd));
        store(crowd, 4, 2, "z1 r2 h1");
        assertEquals("2 to 4", move(crowd));
        store(crowd, 5, 2, "z1 r1 h1");
        assertEquals("1 to 5", move(crowd));
        store(crowd, 7, 0, "z1 r1 h2");
        assertEquals("1 to 7", move(crowd));
    }

    private static void store(SchedulerFixture crowd, long id, int regions, String place) {
        String[] labels = place.split(" ");
        Fixture.store(
                crowd.cluster, id, Map.of("zone", labels[0], "rack", labels[1], "host", labels[2]));
        crowd.lead(id, regions, 10);
    }

    @Test
    void aPendingPeerLeavesAnOverloadedStoreFirst_Ge() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 30, 5, 5, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        crowd.put(Fixture.region(2, "b", "c", "{1,2*,3}"), 10);
        crowd.put(Fixture.region(3, "c", "d", "{1p,2,3*}"), 10);
        assertEquals(3, crowd.rounds(scheduler(crowd)).get(0).regionId());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    OTHER REGIONS | EXPECTED
                    0             | 1 to 2
                    100           | none
                    """)
    void emptyRegionsMoveOnlyInANewCluster_Gf(int others, String expected) {
        SchedulerFixture crowd = crowd("0 0");
        // Add 60 regions of 1 MiB, so that store 1 is the fuller store in both test cases.
        for (int i = 0; i < 60; i++) {
            crowd.put(Fixture.region(i + 1, "a" + (100 + i), "a" + (101 + i), "{1*}"), 1);
        }
        crowd.lead(2, others, 0);
        assertEquals(expected, move(crowd));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FIRST | EXPECTED
                    108   | 1 to 2
                    107   | none
                    """)
    void pendingInfluenceCountsFiveTimesOnBothSides_Gg(int first, String expected) {
        SchedulerFixture crowd = crowd("0 0").lead(1, first, 96).lead(2, 95, 96);
        // With score formula v1, the score equals the size as long as the store has enough space.
        crowd.set(Setting.REGION_SCORE_FORMULA_VERSION, "");
        crowd.set(Setting.TOLERANT_SIZE_RATIO, 1.0);
        Region moving = crowd.put(Fixture.region(1, "a", "b", "{2*}"), 96);
        crowd.operators.add(
                OperatorFactory.movePeer(
                        crowd.cluster, moving, "test", 2, Peer.voter(0, 1), OperatorKind.REGION));
        // Remove one filler region from store 2, because the region that the operator moves counts
        // as one of that store's 95 regions.
        crowd.cluster.regions().remove(100_000 + first + 95);
        assertEquals(expected, move(crowd));
    }

    @Test
    void aStoreKeptForHotRegionsGetsNoOthers_Gh() {
        SchedulerFixture crowd = crowd("16");
        Fixture.store(crowd.cluster, 2, Map.of("specialUse", "hotRegion"));
        assertEquals("none", move(crowd));
        Fixture.store(crowd.cluster, 3, Map.of());
        assertEquals("1 to 3", move(crowd));
    }

    @Test
    void anEmptyTiFlashStoreIsNoReasonToMoveWhatIsOnTikv() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 8, 8, 8);
        Fixture.store(crowd.cluster, 4, Map.of("engine", "tiflash"));
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        Set<Reason> reasons = new TreeSet<>();
        scheduler(crowd).schedule((by, reason, region, store) -> reasons.add(reason));
        assertEquals(Set.of(Reason.STORE_SCORE_DISALLOWED), reasons);
        crowd.lead(1, 30, 10);
        assertEquals("none", move(crowd));
    }

    @Test
    void hotRegionsStay() {
        SchedulerFixture crowd = crowd("8 0");
        for (Region region : crowd.cluster.regions().scan(KeySpan.ALL, 0)) {
            Fixture.writes(crowd.cluster, region.id(), 1, 3);
        }
        assertEquals("none", move(crowd));
        Fixture.writes(crowd.cluster, 100_001, 0, 1);
        assertEquals("1 to 2", move(crowd));
    }
}
