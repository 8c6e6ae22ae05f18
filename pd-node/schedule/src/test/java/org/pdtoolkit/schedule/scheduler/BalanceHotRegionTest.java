package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Priority;

class BalanceHotRegionTest {
    private static final double MIB = 1 << 20;

    /** How long the workload must run before its regions are hot for both reads and writes. */
    private static final long WARM_UP_SECONDS = 360;

    private final SchedulerFixture crowd = new SchedulerFixture();
    private final Workload load = new Workload(crowd.cluster);
    private final Map<String, Object> config = new HashMap<>();

    BalanceHotRegionTest() {
        config.put("history-sample-duration", "0s");
        config.put("rank-formula-version", "v2");
        config.put("read-priorities", List.of("byte", "key"));
        config.put("write-leader-priorities", List.of("key", "byte"));
        config.put("write-peer-priorities", List.of("byte", "key"));
    }

    private BalanceHotRegion scheduler() {
        return new BalanceHotRegion(crowd.cluster, crowd.operators, config);
    }

    /**
     * Sets the load that each store reports.
     *
     * @param rates each store's byte rate and key rate, in units of 2^20 per second. {@code 15/15
     *     20/14} describes two stores; a single number sets both rates
     */
    private void stores(boolean written, String rates) {
        long id = 0;
        for (String rate : rates.split(" ")) {
            id++;
            if (crowd.store(id) == null) {
                Fixture.store(crowd.cluster, id, Map.of());
            }
            (written ? load.fixedWrites : load.fixedReads).put(id, loads(rate));
        }
    }

    private void region(long id, String peers, boolean written, String rate) {
        String start = String.format("%03d", id);
        crowd.put(Fixture.region(id, start, String.format("%03d", id + 1), peers), 96);
        (written ? load.writes : load.reads).put(id, loads(rate));
    }

    private static Loads loads(String rate) {
        String[] parts = rate.split("/");
        return new Loads(
                Double.parseDouble(parts[0]) * MIB,
                Double.parseDouble(parts[parts.length - 1]) * MIB,
                0,
                0);
    }

    private void run(long seconds) {
        load.run(seconds, () -> {});
    }

    /**
     * Formats each operator as its region id and its steps in {@link StepNotation}, such as {@code
     * r6 AL5 …}. Returns {@code none} if there are no operators.
     */
    private static String text(List<Operator> operators) {
        return operators.isEmpty()
                ? "none"
                : operators.stream()
                        .map(o -> "r" + o.regionId() + " " + StepNotation.of(o))
                        .collect(Collectors.joining(", "));
    }

    private static String round(BalanceHotRegion scheduler, HotKind kind) {
        return text(scheduler.schedule(kind, DiagnosisListener.SILENT));
    }

    /**
     * If a single move improves only one load dimension, the next round also moves a second peer in
     * the opposite direction (case H4).
     */
    @Test
    void triesRevertMoveIfSingleMoveImprovesOnlyOneDimension() {
        stores(true, "15/15 20/14 15/15 15/15 10/16");
        region(6, "{3*,2,4}", true, "3/1.8");
        region(7, "{1*,4,5}", true, "0.1/2");
        config.put("src-tolerance-ratio", 0);
        config.put("dst-tolerance-ratio", 0);
        run(WARM_UP_SECONDS);
        BalanceHotRegion scheduler = scheduler();
        String there = "r6 AL5 ENTER{+5 -2} LEAVE RP2";
        assertEquals(there, round(scheduler, HotKind.WRITE_PEER));
        assertEquals("none", round(scheduler, HotKind.WRITE_PEER), "its load is on its way");
        run(60);
        assertEquals(
                there + ", r7 AL2 ENTER{+2 -5} LEAVE RP5", round(scheduler, HotKind.WRITE_PEER));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | STORES                            | EXPECTED
                    H5 | 10.05/10.05 9.15/9.15 10.0/10.0   | none
                    -  | 10.05/10.05 7.15/7.15 10.0/10.0   | r1 TL1>2
                    """)
    void storesThatAreNearlyEvenAreLeftAlone(String id, String rates, String expected) {
        stores(false, rates);
        region(1, "{1*,2,3}", false, "0.3/0.3");
        config.put("src-tolerance-ratio", 1);
        config.put("dst-tolerance-ratio", 1);
        run(WARM_UP_SECONDS);
        assertEquals(expected, round(scheduler(), HotKind.READ_LEADER), id);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
KIND        | RANK | STORES     | REGION   | STATE    | EXPECTED
WRITE_PEER  | v2   | 20 10 10 2 | {1*,2,3} |          | AL4 ENTER{+4 -1} TL1>4 LEAVE RP1
WRITE_PEER  | v2   | 20 10 10 2 | {2*,1,3} |          | AL4 ENTER{+4 -1} LEAVE RP1
WRITE_PEER  | v1   | 20 10 10 2 | {2*,1,3} |          | AL4 ENTER{+4 -1} LEAVE RP1
# the other replicas are there already
WRITE_PEER  | v2   | 20 10 2 10 | {1*,2,3} |          | none
WRITE_PEER  | v2   | 20 10 10 2 | {2*,1,3} | 4=busy   | none
WRITE_PEER  | v2   | 20 10 10 2 | {2*,1,3} | 4=slow   | none
READ_LEADER | v2   | 20 10 10 2 | {1*,2,4} |          | TL1>4
READ_LEADER | v2   | 20 10 10 2 | {1*,2,3} |          | AL4 ENTER{+4 -1} TL1>4 LEAVE RP1
READ_LEADER | v1   | 20 10 10 2 | {1*,2,4} |          | TL1>4
# what gives no leaders away, or takes none, is left out
READ_LEADER | v2   | 20 10 10 2 | {1*,2,4} | 4=paused | TL1>2
READ_LEADER | v2   | 20 10 10 2 | {1*,2,4} | 1=paused | none
""")
    void movesLoadToColdStores(
            HotKind kind,
            String version,
            String rates,
            String region,
            String state,
            String expected) {
        boolean written = kind == HotKind.WRITE_PEER;
        stores(written, rates);
        region(1, region, written, "4/4");
        config.put("rank-formula-version", version);
        run(WARM_UP_SECONDS);
        if (state != null) {
            long id = Long.parseLong(state.split("=")[0]);
            switch (state.split("=")[1]) {
                case "slow" -> crowd.store(id).evictedAsSlow(true);
                case "paused" -> crowd.store(id).pauseLeaderIn();
                default -> crowd.state(id, "busy");
            }
        }
        List<Operator> found = scheduler().schedule(kind, DiagnosisListener.SILENT);
        assertEquals(expected, text(found).replace("r1 ", ""));
        for (Operator operator : found) {
            assertEquals(Priority.HIGH, operator.priority());
            assertEquals(OperatorKind.HOT_REGION, OperatorKind.counted(operator.kinds()));
            String traffic = written ? "write" : "read";
            assertTrue(operator.description().contains("-hot-" + traffic + "-"));
        }
    }

    @Test
    void oneHotStoreAmongManyIsRelieved() {
        stores(false, "13 9" + " 10".repeat(98));
        region(1, "{1*,2,3}", false, "1");
        run(WARM_UP_SECONDS);
        assertEquals("r1 TL1>2", round(scheduler(), HotKind.READ_LEADER));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
STORES   | FIRST    | RATE | SECOND   | RATE | EXPECTED
# the first region would even out stores 1 and 4, but leave both above the average
24 6 6 4 | {1*,2,4} | 10   | {1*,2,4} | 6    | r2 TL1>4
# store 4 is cooler than store 2, but has no peer yet
24 6 6 4 | {1*,2,3} | 4    | {1*,2,3} | 1    | r1 TL1>2
""")
    void prefersMovesThatNeedNoSecondMoveAndNoCopy(
            String rates,
            String first,
            String firstRate,
            String second,
            String secondRate,
            String expected) {
        stores(false, rates);
        region(1, first, false, firstRate);
        region(2, second, false, secondRate);
        run(WARM_UP_SECONDS);
        assertEquals(expected, round(scheduler(), HotKind.READ_LEADER));
    }

    @ParameterizedTest
    @CsvSource({
        "src-tolerance-ratio, 1.25, r1 TL1>4",
        "src-tolerance-ratio, 1.35, none",
        "dst-tolerance-ratio, 1.40, r1 TL1>4",
        "dst-tolerance-ratio, 1.45, none"
    })
    void toleranceRatiosApplyToSteadyLoads(String setting, double ratio, String expected) {
        config.remove("history-sample-duration");
        config.put(setting, ratio);
        stores(false, "13 10 10 7");
        region(1, "{1*,2,4}", false, "3");
        run(WARM_UP_SECONDS);
        assertEquals(expected, firstMove(scheduler(), 400));
    }

    /** Runs the scheduler once a second, and returns its first move of a read leader. */
    private String firstMove(BalanceHotRegion scheduler, int seconds) {
        String found = "none";
        for (int i = 0; i < seconds && found.equals("none"); i++) {
            run(1);
            found = round(scheduler, HotKind.READ_LEADER);
        }
        return found;
    }

    @Test
    void aStoreThatAMoveHasOverloadedDoesNotWaitAgain() {
        config.remove("history-sample-duration");
        stores(false, "0 0 0 0");
        load.fixedReads.clear();
        region(1, "{1*,2,3}", false, "9");
        region(2, "{1*,2,3}", false, "9");
        region(3, "{2*,3,4}", false, "3");
        region(4, "{3*,2,4}", false, "9");
        region(5, "{4*,2,3}", false, "6");
        run(WARM_UP_SECONDS);
        BalanceHotRegion scheduler = scheduler();
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        load.run(
                400,
                () -> {
                    crowd.operators.offer(
                            scheduler.schedule(HotKind.READ_LEADER, DiagnosisListener.SILENT));
                    stores.executeCommands();
                });
        assertEquals(2, stores.leadersMoved());
        for (long id = 1; id <= 4; id++) {
            assertEquals(9 * MIB, load.on(id, false).bytes(), "store " + id);
        }
    }

    @Test
    void spreadsHotWriteLeaders() {
        stores(true, "10/10 10/10 10/10");
        for (long id = 1; id <= 4; id++) {
            region(id, "{1*,2,3}", true, "2/2");
        }
        run(WARM_UP_SECONDS);
        BalanceHotRegion scheduler = scheduler();
        assertEquals("r1 TL1>2", round(scheduler, HotKind.WRITE_LEADER));
        assertEquals("r2 TL1>3", round(scheduler, HotKind.WRITE_LEADER));
        assertEquals("none", round(scheduler, HotKind.WRITE_PEER), "the peers are even");
    }

    @Test
    void aStoreHasToBeHotForMinutes() {
        config.remove("history-sample-duration");
        stores(false, "10/10 10/10 10/10 9/9");
        region(1, "{1*,2,4}", false, "4/4");
        run(WARM_UP_SECONDS);
        BalanceHotRegion scheduler = scheduler();
        Runnable round = () -> assertEquals("none", round(scheduler, HotKind.READ_LEADER));
        load.run(400, round);
        load.fixedReads.put(1L, loads("20/20"));
        load.run(300, round);
        assertEquals("r1 TL1>4", firstMove(scheduler, 60));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    BUCKETS | MIB | RATE | KIND       | EXPECTED
                    # too hot to be moved: split where half of the load is
                    true    | 96  | 8/8  | READ_LEADER | r1 SPLIT b
                    true    | 96  | 3/3  | READ_LEADER | r1 TL1>4
                    false   | 96  | 8/8  | READ_LEADER | r1 TL1>4
                    # too large to be moved: split in the middle
                    true    | 600 | 3/3  | WRITE_PEER | r1 SPLIT c
                    false   | 600 | 3/3  | WRITE_PEER | r1 AL4 ENTER{+4 -1} LEAVE RP1
                    """)
    void aRegionMayHaveToBeSplitInstead(
            boolean buckets, long mib, String rate, HotKind kind, String expected) {
        boolean written = kind == HotKind.WRITE_PEER;
        stores(written, "20/20 10/10 10/10 2/2");
        crowd.put(Fixture.region(1, "a", "e", written ? "{2*,1,3}" : "{1*,2,4}"), mib);
        (written ? load.writes : load.reads).put(1L, loads(rate));
        run(WARM_UP_SECONDS);
        List<Bytes> borders = List.of("a", "b", "c", "e").stream().map(Bytes::utf8).toList();
        List<HotBuckets.Load> amounts = List.of(bucket(5), bucket(1), bucket(3));
        for (int i = 0; i < 3 && buckets; i++) {
            crowd.cluster.hot().buckets().reported(1, borders, amounts, 10_000);
        }
        List<Operator> found = scheduler().schedule(kind, DiagnosisListener.SILENT);
        String key = found.get(0).brief().replaceAll(".*keys \\[(.*)]", "$1");
        String text = text(found);
        assertEquals(
                expected,
                text.endsWith("SPLIT") ? text + " " + (char) Integer.parseInt(key, 16) : text);
    }

    private static HotBuckets.Load bucket(double mib) {
        Loads rate = new Loads(mib * 10 * MIB, 0, 0, 0);
        return new HotBuckets.Load(rate, rate);
    }

    @Test
    void skipsUnhealthyAndUnmovableRegions() {
        stores(false, "20/20 10/10 10/10 2/2");
        region(1, "{1*,2,4}", false, "4/4");
        run(WARM_UP_SECONDS);
        crowd.put(Fixture.region(1, "001", "002", "{1*,2,4d}"), 96);
        assertEquals("none", round(scheduler(), HotKind.READ_LEADER));
        crowd.put(Fixture.region(1, "001", "002", "{1*,4}"), 96);
        assertEquals("none", round(scheduler(), HotKind.READ_LEADER));
        crowd.put(Fixture.region(1, "001", "002", "{1*,2,4}"), 96);
        assertEquals("r1 TL1>4", round(scheduler(), HotKind.READ_LEADER));
        config.put("forbid-rw-type", "read");
        assertEquals("none", round(scheduler(), HotKind.READ_LEADER));
    }

    @Test
    void respectsScheduleLimit() {
        stores(false, "20/20 10/10 10/10 2/2");
        region(1, "{1*,2,4}", false, "4/4");
        run(WARM_UP_SECONDS);
        BalanceHotRegion scheduler = scheduler();
        crowd.set(Setting.HOT_REGION_SCHEDULE_LIMIT, 1L);
        assertFalse(scheduler.limitReached());
        crowd.operators.offer(scheduler.schedule(HotKind.READ_LEADER, DiagnosisListener.SILENT));
        assertTrue(scheduler.limitReached());
    }

    @Test
    void aMillionColdRegionsCostNothing() {
        stores(true, "1/1");
        RegionFlow cold = new RegionFlow(96, 1, 60 * 900, 60, 0, 0, 0, 0, 60);
        var region = Fixture.region(1, "{1*,2,3}").toBuilder().flow(cold).build();
        for (int i = 0; i < 1_000_000; i++) {
            crowd.cluster.hot().onRegionHeartbeat(region);
        }
        assertFalse(crowd.cluster.hot().hot(1));
    }
}
