package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.store.Priority;

/** Tests grant-hot-region and shuffle-hot-region. */
class HotPlacingTest {
    /** How long the workload must run before its regions count as hot. */
    private static final int WARM_UP_SECONDS = 360;

    private static final int REGIONS = 4;

    private final SchedulerFixture crowd = new SchedulerFixture();
    private final Workload load = new Workload(crowd.cluster);

    @BeforeEach
    void heat() {
        crowd.leading(10, 5, 5, 5, 5, 5, 5);
        for (long id = 1; id <= REGIONS; id++) {
            crowd.put(Fixture.region(id, "a" + id, "a" + (id + 1), "{4*,5,6}"), 10);
            load.writes.put(id, new Loads(1 << 20, 10_000, 100, 0));
            load.reads.put(id, new Loads(1 << 20, 10_000, 100, 0));
        }
        load.run(WARM_UP_SECONDS, () -> {});
    }

    private static String places(Region region) {
        Set<Long> stores = new TreeSet<>();
        region.peers().stream().map(Peer::storeId).forEach(stores::add);
        return stores + " led by " + region.leader().storeId();
    }

    @Test
    void hotRegionsGatherOnTheGivenStoresAndStayThere() {
        Map<String, Object> config = GrantHotRegion.config(List.of("1", "2,3"));
        assertEquals(List.of(2L, 3L, 1L), config.get("store-id"));
        Scheduler scheduler = new GrantHotRegion(crowd.cluster, crowd.operators, config);
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        load.run(
                900,
                () -> {
                    for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                        assertEquals(Priority.HIGH, operator.priority());
                        crowd.operators.offer(operator);
                    }
                    stores.executeCommands();
                });
        for (long id = 1; id <= REGIONS; id++) {
            assertEquals("[1, 2, 3] led by 1", places(crowd.cluster.regions().get(id)));
        }
        assertEquals(REGIONS * 3, stores.peersMoved(), "each peer moves once");
    }

    @Test
    void storeIdsAreGivenAsStrings() {
        Scheduler scheduler =
                new GrantHotRegion(
                        crowd.cluster, crowd.operators, GrantHotRegion.config(List.of("1", "2,3")));
        Map<String, Object> input = Map.of("store-leader-id", "2", "store-id", "2,4");
        scheduler.applyConfig(scheduler.updatedConfig(input).config());
        assertEquals(
                Map.of("store-leader-id", 2L, "store-id", List.of(2L, 4L)), scheduler.apiConfig());
        Problem problem =
                assertThrows(
                                SchedulerRequestException.class,
                                () ->
                                        scheduler.updatedConfig(
                                                Map.of("store-leader-id", "x", "store-id", "2")))
                        .problem();
        assertEquals(Problem.NO_ID, problem);
    }

    @Test
    void leadersOfHotRegionsAreShuffled() {
        Scheduler scheduler = new ShuffleHotRegion(crowd.cluster, crowd.operators, Map.of());
        Set<String> moves = new TreeSet<>();
        for (int i = 0; i < 200; i++) {
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                assertEquals("random-move-hot-leader", operator.description());
                assertTrue(operator.regionId() <= REGIONS);
                assertEquals(Priority.LOW, operator.priority());
                moves.add(operator.brief());
            }
        }
        assertEquals(
                Set.of(
                        "mv peer: store [4] to [1]",
                        "mv peer: store [4] to [2]",
                        "mv peer: store [4] to [3]"),
                moves);
        scheduler.applyConfig(scheduler.updatedConfig(Map.of("limit", 3L)).config());
        assertEquals(Map.of("limit", 3L), scheduler.apiConfig());
        BalanceLeaderTest.refused(scheduler, "limit", "x", Problem.INVALID, "invalid limit");
    }
}
