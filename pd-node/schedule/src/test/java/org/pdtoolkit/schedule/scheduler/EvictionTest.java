package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.SlowTrend;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

class EvictionTest {
    private static final Map<String, Object> STORE_1 =
            Map.of("store-id-ranges", Map.of("1", List.of(Map.of())));

    private static Scheduler started(Scheduler scheduler) {
        scheduler.start();
        return scheduler;
    }

    private static Scheduler evictLeader(SchedulerFixture crowd, Map<String, Object> config) {
        return started(new EvictLeader(crowd.cluster, crowd.operators, config));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    REGION      | LEADERS | TARGETS
                    {1*,2,3}    | 0 0 0   | 2 3
                    {1*,2p,3}   | 0 0 0   | 3
                    {1*,2,3d}   | 0 0 0   | 2
                    {1*,2p,3d}  | 0 0 0   | none
                    {1*,2,3L}   | 0 0 0   | 2
                    # balance-leader would move it on at once if it went to store 2
                    {1*,2,3}    | 0 30 0  | 3
                    {1*,2,3}    | 0 8 0   | 2 3
                    """)
    void leadersGoToHealthyFollowersWhereFewLeadersAre_E1(
            String region, String leaders, String targets) {
        int[] counts = Stream.of(leaders.split(" ")).mapToInt(Integer::parseInt).toArray();
        SchedulerFixture crowd = new SchedulerFixture().leading(10, counts);
        crowd.put(Fixture.region(1, "a", "b", region), 10);
        List<Operator> found = evictLeader(crowd, STORE_1).schedule(DiagnosisListener.SILENT);
        if (targets.equals("none")) {
            assertEquals(List.of(), found);
            return;
        }
        TransferLeader step = (TransferLeader) found.get(0).steps().get(0);
        assertEquals(targets, step.any().toString().replaceAll("[\\[\\],]", ""));
        assertEquals(Priority.URGENT, found.get(0).priority());
    }

    @Test
    void anEvictedStoreGetsNoLeadersUntilTheSchedulerStops() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 1, 1, 1);
        Scheduler scheduler = evictLeader(crowd, STORE_1);
        assertTrue(crowd.store(1).leaderInPaused());
        scheduler.applyConfig(
                scheduler.updatedConfig(Map.of("store_id", 2.0, "batch", 99)).config());
        assertTrue(crowd.store(2).leaderInPaused());
        assertEquals(99L, scheduler.config().get("batch"));
        scheduler.applyConfig(scheduler.configWithoutStore(1));
        assertFalse(crowd.store(1).leaderInPaused());
        assertEquals(Map.of(), scheduler.configWithoutStore(2), "the last one");
        scheduler.stop();
        assertFalse(crowd.store(2).leaderInPaused());
    }

    @Test
    void badSettingsOfEvictLeaderAreRefused() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 1, 1, 1);
        Scheduler scheduler = evictLeader(crowd, STORE_1);
        String range = "batch must be an integer in [1, 100]";
        BalanceLeaderTest.refused(scheduler, "batch", 0L, Problem.INVALID, range);
        BalanceLeaderTest.refused(scheduler, "batch", 3.5, Problem.INVALID, range);
        BalanceLeaderTest.refused(
                scheduler,
                "batch",
                "x",
                Problem.INVALID,
                "invalid argument for 'batch': expected a number, got string");
        BalanceLeaderTest.refused(
                scheduler, "store_id", 99.0, Problem.STORE_NOT_FOUND, "store 99 not found");
    }

    @Test
    void noEvictedStoreIsStarved() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, new int[21]);
        Map<String, Object> stores = new TreeMap<>();
        for (int i = 1; i <= 20; i++) {
            stores.put(String.valueOf(i), List.of(Map.of()));
            crowd.put(Fixture.region(i, "a" + (10 + i), "a" + (11 + i), "{" + i + "*,21}"), 10);
        }
        Scheduler scheduler = evictLeader(crowd, Map.of("store-id-ranges", stores));
        long firsts =
                Stream.generate(() ->
                                scheduler.schedule(DiagnosisListener.SILENT).get(0).regionId())
                        .limit(100)
                        .distinct()
                        .count();
        assertTrue(firsts > 10, firsts + " stores were the first of a round");
    }

    @Test
    void grantedStoresTakeLeadersButNotFromEachOther() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 1, 1, 1);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        crowd.put(Fixture.region(2, "b", "c", "{1,2,3*}"), 10);
        Map<String, Object> stores = Map.of("1", List.of(Map.of()), "2", List.of(Map.of()));
        Scheduler scheduler =
                started(
                        new GrantLeader(
                                crowd.cluster, crowd.operators, Map.of("store-id-ranges", stores)));
        assertTrue(crowd.store(1).leaderOutPaused());
        List<Operator> found = scheduler.schedule(DiagnosisListener.SILENT);
        assertTrue(found.stream().allMatch(operator -> operator.regionId() == 2), found::toString);
        assertEquals(Priority.HIGH, found.get(0).priority());
    }

    private static void slow(
            SchedulerFixture crowd, long store, long score, Map<Long, Long> networks) {
        crowd.store(store).heartbeat(stats(score, networks, false), crowd.cluster.now());
    }

    private static StoreStats stats(long slowScore, Map<Long, Long> networks, boolean stopping) {
        StoreStats some = StoreStats.ofSpace(1L << 40, 1L << 39, 1L << 39);
        return new StoreStats(
                some.capacityBytes(),
                some.availableBytes(),
                some.usedBytes(),
                0,
                0,
                0,
                false,
                stopping,
                slowScore,
                networks,
                0,
                0,
                0,
                0,
                0,
                0,
                0);
    }

    private static Scheduler evictSlow(SchedulerFixture crowd, Map<String, Object> config) {
        return started(new EvictSlowStore(crowd.cluster, crowd.operators, config));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | SCORES | EXPECTED
                    E2 | 100 1  | TL1>2
                    E3 | 100 80 | none
                    E3 | 90 1   | none
                    """)
    void evictsOnlyASingleVerySlowStore(String id, String scores, String expected) {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2}"), 10);
        slow(crowd, 1, Long.parseLong(scores.split(" ")[0]), Map.of());
        slow(crowd, 2, Long.parseLong(scores.split(" ")[1]), Map.of());
        assertEquals(expected, crowd.first(evictSlow(crowd, Map.of())), id);
        boolean takes =
                StoreFilter.check(crowd.cluster, crowd.store(1), Role.LEADER_TARGET, Priority.HIGH)
                        == null;
        assertEquals(expected.equals("none"), takes, "may store 1 get leaders?");
    }

    @Test
    void aSlowTiflashStoreDoesNotBlockAnEviction() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2}"), 10);
        crowd.store(3).info(StoreInfo.of(3, "flash", Map.of("engine", "tiflash")));
        slow(crowd, 1, 100, Map.of());
        slow(crowd, 3, 100, Map.of());
        assertNotEquals("none", crowd.first(evictSlow(crowd, Map.of())));
    }

    /**
     * Sets each store's slow trend from {@code trends}, where + marks rising latency and - marks
     * falling throughput.
     */
    private static void trends(SchedulerFixture crowd, String trends) {
        long id = 0;
        for (String text : trends.split(" ")) {
            id++;
            double cause = Double.parseDouble(text.replaceAll("[+-]", ""));
            SlowTrend trend =
                    new SlowTrend(
                            cause, text.contains("+") ? 1 : 0, 100, text.contains("-") ? -1 : 0);
            crowd.store(id).heartbeat(stats(1, Map.of(), false).with(trend), crowd.cluster.now());
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TRENDS               | WHY                            | EXPECTED
                    900+- 100- 100 100 100 | it holds another up            | TL1>2
                    900+- 100- 100+- 100 100 | two are slow                 | none
                    900+ 100- 100- 100 100 | it does as much as before      | none
                    110+- 100- 900 900 900 | most others are slower         | none
                    900+- 0 0 0 0          | the others say nothing         | none
                    """)
    void evictsStoreWithSlowTrend(String trends, String why, String expected) {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2}"), 10);
        trends(crowd, trends);
        Scheduler scheduler = started(new EvictSlowTrend(crowd.cluster, crowd.operators, Map.of()));
        assertEquals(expected, crowd.first(scheduler), why);
    }

    @Test
    void aStoreSlowByItsTrendRecoversWhenItKeepsUpAgain() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0, 0, 0);
        Scheduler scheduler =
                started(
                        new EvictSlowTrend(
                                crowd.cluster, crowd.operators, Map.of("recovery-duration", 10L)));
        StringBuilder evicted = new StringBuilder();
        for (String own : "900+- 900+- 900 100 100 100 100".split(" ")) {
            trends(crowd, own + " 100- 100 100 100");
            scheduler.schedule(DiagnosisListener.SILENT);
            evicted.append(crowd.store(1).evictedByTrend() ? "x" : "-");
            crowd.cluster.now(crowd.cluster.now() + 3_000);
        }
        assertEquals("xxxx---", evicted.toString());
        assertEquals(
                Map.of("recovery-duration", 10L, "evict-by-trend-stores", List.of()),
                scheduler.config());
    }

    @Test
    void recoveryRestartsIfStoreIsSlowAgain_E4() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0);
        Scheduler scheduler = evictSlow(crowd, Map.of("recovery-duration", 10L));
        StringBuilder evicted = new StringBuilder();
        for (long score : new long[] {100, 1, 1, 50, 1, 1, 1, 1}) {
            slow(crowd, 1, score, Map.of());
            scheduler.schedule(DiagnosisListener.SILENT);
            evicted.append(crowd.store(1).evictedAsSlow() ? "x" : "-");
            crowd.cluster.now(crowd.cluster.now() + 5_000);
        }
        assertEquals("xxxxxx--", evicted.toString());
    }

    @Test
    void evictionSurvivesLeaderChangeAndEndsWithTheScheduler() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0);
        slow(crowd, 1, 100, Map.of());
        Scheduler before = evictSlow(crowd, Map.of());
        before.schedule(DiagnosisListener.SILENT);
        crowd.store(1).evictedAsSlow(false);
        Scheduler after = evictSlow(crowd, before.config());
        assertTrue(crowd.store(1).evictedAsSlow());
        after.stop();
        assertFalse(crowd.store(1).evictedAsSlow());
        assertEquals(List.of(), after.config().get("evict-stores"));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    SCORES TOWARDS 2 3 4 | SLOW
                    10 10 100            | true
                    1 1 100              | false
                    0 0 100              | false
                    """)
    void detectsSlowNetworkFromSeveralLinks_E5(String scores, boolean slow) {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0, 0);
        Map<Long, Long> ways = new TreeMap<>();
        for (int i = 0; i < 3; i++) {
            long score = Long.parseLong(scores.split(" ")[i]);
            if (score > 0) {
                ways.put(i + 2L, score);
            }
        }
        slow(crowd, 1, 1, ways);
        evictSlow(crowd, Map.of("enable-network-slow-store", true))
                .schedule(DiagnosisListener.SILENT);
        assertEquals(slow, crowd.store(1).leaderInPaused());
    }

    @Test
    void storeStaysEvictedUntilDiskAndNetworkRecover_E6() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0, 0);
        Map<Long, Long> ways = Map.of(2L, 100L, 3L, 100L, 4L, 100L);
        Map<String, Object> config =
                Map.of("enable-network-slow-store", true, "recovery-duration", 0L);
        Scheduler scheduler = evictSlow(crowd, config);
        for (int heartbeats = 0; heartbeats < 8; heartbeats++) {
            List.of(2L, 3L, 4L).forEach(id -> crowd.state(id, "up"));
            slow(crowd, 1, 100, ways);
            scheduler.schedule(DiagnosisListener.SILENT);
            crowd.cluster.now(crowd.cluster.now() + 10_000);
        }
        assertEquals(List.of(1L), scheduler.config().get("evicted-network-slow-stores"));
        slow(crowd, 1, 1, ways);
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals(List.of(), scheduler.config().get("evict-stores"));
        assertTrue(crowd.store(1).evictedAsSlow() && crowd.store(1).leaderInPaused());
        slow(crowd, 1, 1, Map.of());
        scheduler.schedule(DiagnosisListener.SILENT);
        crowd.cluster.now(crowd.cluster.now() + 10_000);
        scheduler.schedule(DiagnosisListener.SILENT);
        assertFalse(crowd.store(1).evictedAsSlow() || crowd.store(1).leaderInPaused());
    }

    @Test
    void evictsStoppingStoreUntilItRestarts_E7() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2}"), 10);
        Scheduler scheduler =
                started(new EvictStoppingStore(crowd.cluster, crowd.operators, Map.of()));
        crowd.store(1).heartbeat(stats(1, Map.of(), true), crowd.cluster.now());
        assertEquals("TL1>2", crowd.first(scheduler));
        assertTrue(crowd.store(1).evictedAsStopping());
        crowd.state(1, "up");
        slow(crowd, 1, 1, Map.of());
        assertEquals("none", crowd.first(scheduler));
        assertFalse(crowd.store(1).evictedAsStopping());
        BalanceLeaderTest.refused(
                scheduler,
                "batch",
                11L,
                Problem.INVALID,
                "batch is invalid, it should be in [1, 10]");
    }

    @ParameterizedTest
    @CsvSource({
        "false, disconnected",
        "false, down",
        "false, removing",
        "true, disconnected",
        "true, down"
    })
    void aStoreThatTakesNoPartDoesNotBlockTheNextEviction(boolean stopping, String state) {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{2*,3}"), 10);
        Scheduler scheduler =
                stopping
                        ? started(new EvictStoppingStore(crowd.cluster, crowd.operators, Map.of()))
                        : evictSlow(crowd, Map.of());
        crowd.store(1).heartbeat(stats(100, Map.of(), stopping), crowd.cluster.now());
        crowd.rounds(scheduler);
        crowd.store(2).heartbeat(stats(100, Map.of(), stopping), crowd.cluster.now());
        assertEquals("none", crowd.first(scheduler));

        crowd.state(1, state);
        assertEquals("TL2>3", crowd.first(scheduler));
    }

    @Test
    void aDeadStoreDoesNotBlockTheEvictionByTrend() {
        SchedulerFixture crowd = new SchedulerFixture().leading(10, 0, 0, 0, 0);
        Scheduler scheduler = started(new EvictSlowTrend(crowd.cluster, crowd.operators, Map.of()));
        trends(crowd, "900+- 100- 100- 100-");
        crowd.rounds(scheduler);
        assertTrue(crowd.store(1).evictedByTrend());

        trends(crowd, "900+- 900+- 100- 100-");
        crowd.state(1, "disconnected");
        crowd.rounds(scheduler);
        assertTrue(crowd.store(2).evictedByTrend());
    }
}
