package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.scheduler.ScatterListener.ScatterOutcome;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

class ScatterTest {
    private final SchedulerFixture crowd = new SchedulerFixture();
    private final FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
    private final List<Long> toCheck = new ArrayList<>();
    private final RegionScatterer scatter =
            new RegionScatterer(crowd.cluster, crowd.operators, toCheck::add);

    @BeforeEach
    void addStores() {
        Fixture.stores(crowd.cluster, 6);
    }

    private Region region(long id, String peers) {
        return crowd.put(
                Fixture.region(id, String.format("%04d", id), String.format("%04d", id + 1), peers),
                10);
    }

    private int spread(Part part) {
        int[] counts =
                LongStream.rangeClosed(1, 6).mapToInt(id -> count(id, part)).sorted().toArray();
        return counts[5] - counts[0];
    }

    private int count(long store, Part part) {
        return part == null
                ? crowd.cluster.regions().onStore(store).count()
                : crowd.cluster.regions().onStore(store).count(part);
    }

    @Test
    void theRegionsOfAGroupAreSpreadEvenly() {
        List<Long> ids = LongStream.rangeClosed(1, 60).boxed().toList();
        ids.forEach(id -> region(id, "{1*,2,3}"));
        ScatterRequest request = new ScatterRequest(crowd.cluster, scatter, ids, "table", 5, true);
        assertTrue(request.work(), () -> request.failures().toString());
        stores.executeCommands();
        assertEquals(60, request.processed());
        assertTrue(spread(null) <= 2, "peers differ by " + spread(null));
        assertTrue(spread(Part.LEADER) <= 2, "leaders differ by " + spread(Part.LEADER));
    }

    @Test
    void scatterOperatorIsAdminKindButNotUrgent() {
        region(1, "{1*,2,3}");
        assertNull(scatter.scatter(crowd.cluster.regions().get(1), "g", false), "fine as it is");
        Operator operator = scatter.scatter(region(2, "{1*,2,3}"), "g", false);
        assertEquals("scatter-region", operator.description());
        assertEquals(Priority.HIGH, operator.priority());
        assertTrue(operator.kinds().contains(OperatorKind.ADMIN));
        crowd.operators.add(operator);
        Region moving = crowd.cluster.regions().get(2);
        assertNull(scatter.scatter(moving, "g", false), "on its way already");
        assertThrows(OperatorRefused.class, () -> scatter.scatter(moving, "other", false));
    }

    @Test
    void listenerReceivesOutcomeAndPlacement() {
        List<ScatterOutcome> ends = new ArrayList<>();
        Map<Long, Integer> peers = new TreeMap<>();
        List<Long> leaders = new ArrayList<>();
        scatter.setListener(
                new ScatterListener() {
                    @Override
                    public void ended(ScatterOutcome end) {
                        ends.add(end);
                    }

                    @Override
                    public void placed(Store store, boolean leads) {
                        if (leads) {
                            leaders.add(store.id());
                        } else {
                            peers.merge(store.id(), 1, Integer::sum);
                        }
                    }
                });
        List<Long> ids = List.of(1L, 2L, 9L);
        region(1, "{1*,2,3}");
        region(2, "{1*,2,3}");
        new ScatterRequest(crowd.cluster, scatter, ids, "", 1, false).work();
        scatter.scatter(crowd.cluster.regions().get(2), "", false);
        assertEquals(
                List.of(
                        ScatterOutcome.STAYS,
                        ScatterOutcome.MOVES,
                        ScatterOutcome.UNKNOWN,
                        ScatterOutcome.RUNS),
                ends);
        assertEquals(Map.of(1L, 1, 2L, 1, 3L, 1, 4L, 1, 5L, 1, 6L, 1), peers);
        assertEquals(2, leaders.size());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    PEERS    | HOT   | PROBLEM
                    {1*,2}   | false | region 1 is not fully replicated
                    {1,2,3}  | false | region 1 has no leader
                    {1*,2,3} | true  | region 1 is hot
                    """)
    void someRegionsHaveToWait(String peers, boolean hot, String problem) {
        Region region = region(1, peers);
        Fixture.writes(crowd.cluster, 1, hot ? 1 : 0, 3);
        OperatorRefused refused =
                assertThrows(OperatorRefused.class, () -> scatter.scatter(region, "group", false));
        assertEquals(problem, refused.getMessage());
        assertEquals(problem.contains("replicated") ? List.of(1L) : List.of(), toCheck);
    }

    @Test
    void whatCannotBeScatteredNowIsTriedAgain() {
        region(1, "{1*,2}");
        ScatterRequest request =
                new ScatterRequest(crowd.cluster, scatter, List.of(1L, 9L), "", 2, false);
        assertFalse(request.work());
        assertEquals("failed to find region 9", request.failures().get(9L));
        region(1, "{1*,2,3}");
        assertFalse(request.work(), "too early");
        assertEquals(0, request.processed());
        crowd.cluster.now(crowd.cluster.now() + 100);
        assertFalse(request.work());
        assertEquals(1, request.processed());
        crowd.cluster.now(crowd.cluster.now() + 200);
        assertTrue(request.work(), "the last try");
        assertEquals(Map.of(9L, "failed to find region 9"), request.failures());
    }

    @Test
    void waitingForPeerIdsIsNotAFailedAttempt() {
        AtomicLong ids = new AtomicLong();
        Cluster cluster = new Cluster(ids::get, new SplittableRandom(1));
        cluster.now(3_600_000);
        Fixture.stores(cluster, 6);
        cluster.regions().put(Fixture.region(1, "{1*,2,3}"));
        OperatorController operators = new OperatorController(cluster);
        RegionScatterer onIt = new RegionScatterer(cluster, operators, toCheck::add);
        // The first region of a group stays in place; the second needs new peers.
        onIt.scatter(Fixture.region(2, "{1*,2,3}"), "g", false);
        ScatterRequest request = new ScatterRequest(cluster, onIt, List.of(1L), "g", 0, false);
        assertFalse(request.work());
        ids.set(1_001);
        assertTrue(request.work());
        assertEquals(1, request.processed());
    }

    @Test
    void theRemovePeerLimitHoldsBackRegionsWithDataAndRetriesStillSpreadThemEvenly() {
        List<Long> ids = LongStream.rangeClosed(1, 48).boxed().toList();
        ids.forEach(id -> crowd.put(region(id, "{1*,2,3}"), 96));
        ScatterRequest request = new ScatterRequest(crowd.cluster, scatter, ids, "g", 30, false);

        assertFalse(request.work());
        assertTrue(request.failures().size() > 40);
        assertEquals(
                "region 48 failed to add operator: exceed store limit",
                request.failures().get(48L));

        while (!request.work()) {
            stores.executeCommands();
            crowd.cluster.now(crowd.cluster.now() + 1_000);
            LongStream.rangeClosed(1, 6).forEach(id -> crowd.state(id, "up"));
        }
        stores.executeCommands();
        assertEquals(Map.of(), request.failures());
        assertTrue(spread(null) <= 2, "peers differ by " + spread(null));
    }

    @Test
    void peerIdsThatComeInBatchesNeitherSkewNorStallARequest() {
        AtomicLong next = new AtomicLong(1_000);
        AtomicLong available = new AtomicLong();
        Cluster cluster =
                new Cluster(
                        () ->
                                available.getAndDecrement() > 0
                                        ? next.incrementAndGet()
                                        : PeerIds.NONE,
                        new SplittableRandom(1));
        Fixture.stores(cluster, 6);
        List<Long> ids = LongStream.rangeClosed(1, 48).boxed().toList();
        ids.forEach(id -> cluster.regions().put(region(id, "{1*,2,3}")));
        OperatorController operators = new OperatorController(cluster);
        RegionScatterer spreading = new RegionScatterer(cluster, operators, toCheck::add);

        for (boolean skipStoreLimit : List.of(false, true)) {
            ScatterRequest request =
                    new ScatterRequest(
                            cluster, spreading, ids, "g" + skipStoreLimit, 0, skipStoreLimit);
            for (int calls = 0; !request.work(); calls++) {
                assertTrue(calls < 8, "48 regions need at most 144 ids");
                available.set(32);
            }
            if (!skipStoreLimit) {
                operators.cancelAll(CancelReason.ADMIN_STOP);
                operators.takeCommands();
            }
        }

        new FakeStores(cluster, operators).executeCommands();
        for (long store = 1; store <= 6; store++) {
            assertEquals(24, cluster.regions().onStore(store).count(), 1);
        }
    }

    @Test
    void splitRequestEndsWithAnyRetryLimit() {
        region(1, "{1*,2}");
        SplitRequest request =
                new SplitRequest(
                        crowd.cluster,
                        crowd.operators,
                        List.of(Bytes.utf8("0001x")),
                        Integer.MAX_VALUE,
                        toCheck::add);

        for (int tries = 0; !request.work(); tries++) {
            assertTrue(tries < RetryBackoff.RETRIES_MAX);
            crowd.cluster.now(crowd.cluster.now() + 60_000);
        }
    }

    @Test
    void thePartsOfASplitMoveApartOnceTheSplitIsDone() {
        SplitScatter splits = new SplitScatter(crowd.cluster, crowd.operators, scatter);
        region(1, "{1*,2,3}");
        splits.split(1, 1, List.of(2L, 3L, 4L));
        LongStream.rangeClosed(2, 4).forEach(id -> region(id, "{1*,2,3}"));
        splits.tick();
        assertEquals(0, crowd.operators.running().size(), "the parent has not told of the split");
        Region parent = crowd.cluster.regions().get(1);
        crowd.cluster.regions().put(parent.toBuilder().epoch(new Epoch(4, 1)).build());
        for (int seconds = 0; seconds < 10; seconds++) {
            crowd.cluster.now(crowd.cluster.now() + 1_000);
            splits.tick();
            stores.executeCommands();
        }
        assertEquals(0, spread(null), "twelve peers on six stores");
        assertTrue(spread(Part.LEADER) <= 2, "leaders differ by " + spread(Part.LEADER));
    }

    @Test
    void partsOfATableStayWhereTheTableHasLittleElse() {
        SplitScatter splits = new SplitScatter(crowd.cluster, crowd.operators, scatter);
        for (int row = 0; row < 14; row++) {
            String peers = row < 4 ? "{1*,2,3}" : "{4*,5,6}";
            KeySpan span = new KeySpan(tableKey(row), tableKey(row + 1));
            crowd.put(Fixture.region(row + 1, peers).toBuilder().span(span).build(), 10);
        }
        splits.split(1, 0, List.of(2L, 3L, 4L));
        crowd.cluster
                .regions()
                .put(crowd.cluster.regions().get(1).toBuilder().epoch(new Epoch(4, 1)).build());
        splits.tick();
        List<String> found = crowd.operators.running().stream().map(StepNotation::of).toList();
        assertEquals(List.of("TL1>2", "TL1>3"), found, "leaders only");
    }

    /** Returns the key of a row in table 5. */
    private static Bytes tableKey(int row) {
        Bytes table = Bytes.utf8("t").concat(Bytes.ofLong(5 ^ Long.MIN_VALUE));
        return EncodedKey.encode(table.concat(Bytes.utf8(String.format("_r%04d", row))));
    }

    @Test
    void keysAreGroupedByTheRegionThatHoldsThem() {
        crowd.put(Fixture.region(1, "", "m", "{1*,2,3}"), 10);
        crowd.put(Fixture.region(2, "m", "t", "{1*,2}"), 10);
        crowd.put(Fixture.region(3, "t", "", "{1,2,3}"), 10);
        SplitRequest request = split("a", "c", "m", "n", "x");
        assertEquals(
                Map.of(1L, List.of(Bytes.utf8("a"), Bytes.utf8("c"))),
                request.byRegion(keys("a", "c", "m", "n", "x")));
        assertEquals(List.of(2L), toCheck);
    }

    private SplitRequest split(String... keys) {
        return new SplitRequest(crowd.cluster, crowd.operators, keys(keys), 1, toCheck::add);
    }

    private static List<Bytes> keys(String... texts) {
        return List.of(texts).stream().map(Bytes::utf8).toList();
    }

    @Test
    void aSplitRequestEndsWhenTheNewRegionsHaveReported() {
        Region whole = crowd.put(Fixture.region(1, "", "", "{1*,2,3}"), 10);
        SplitRequest request = split("c", "f");
        assertFalse(request.work());
        assertNotNull(crowd.operators.get(1));
        assertFalse(request.work());
        KeySpan last = new KeySpan(Bytes.utf8("f"), Bytes.EMPTY);
        crowd.cluster.regions().put(whole.toBuilder().span(last).epoch(new Epoch(3, 1)).build());
        crowd.put(Fixture.region(7, "", "c", "{1*,2,3}"), 10);
        assertFalse(request.work());
        assertEquals(50, request.percentage());
        crowd.put(Fixture.region(8, "c", "f", "{1*,2,3}"), 10);
        assertTrue(request.work());
        assertEquals(100, request.percentage());
        assertEquals(List.of(1L, 8L), request.newRegions());
    }

    @ParameterizedTest
    @ValueSource(strings = {"maintenance", "evicted", "slow", "busy", "disconnected", "removing"})
    void storesThatTakeNoLeadersGetNone(String state) {
        for (long id = 3; id <= 6; id++) {
            switch (state) {
                case "maintenance" ->
                        crowd.store(id).maintenance(new Maintenance(0, Long.MAX_VALUE, "", 0));
                case "evicted" -> crowd.store(id).pauseLeaderIn();
                case "slow" -> crowd.store(id).evictedAsSlow(true);
                default -> crowd.state(id, state);
            }
        }
        List<Long> ids = LongStream.rangeClosed(1, 30).boxed().toList();
        ids.forEach(id -> region(id, "{1*,2,3}"));
        ScatterRequest request = new ScatterRequest(crowd.cluster, scatter, ids, "table", 5, true);
        assertTrue(request.work());
        stores.executeCommands();

        assertEquals(Map.of(), request.failures());
        assertEquals(30, count(1, Part.LEADER) + count(2, Part.LEADER));
        assertTrue(count(2, Part.LEADER) >= 5);
    }

    @Test
    void aRunningScatterGivesNoLeaderToAStoreThatIsEvictedMeanwhile() {
        scatter.scatter(region(1, "{1*,2,3}"), "g", true);
        assertTrue(scatter.start(scatter.scatter(region(2, "{1*,2,3}"), "g", true)));
        crowd.store(4).pauseLeaderIn();
        stores.executeCommands();
        assertEquals(0, count(4, Part.LEADER));
    }
}
