package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Measures a scheduling tick with 100 and with 1,000 stores, in stores examined and bytes
 * allocated. O(n log n) growth gives a factor of 15, and quadratic growth a factor of 100.
 */
@Tag("slow")
class ManyStoresTest {
    private static final int GROWTH_MAX = 20;
    private static final int REGIONS_PER_STORE = 6;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The cost of the most expensive tick. */
    private record Cost(long examined, long bytes, long cpuMicros) {}

    /**
     * Puts half of the stores in one zone and the rest in two others. Each region has a peer in
     * each zone, so the small zones are fuller and the search for a balancing move never succeeds.
     */
    private static Scheduling unevenZones(int stores) {
        Cluster cluster = Fixture.cluster();
        cluster.settings(cluster.settings().with(Setting.LOCATION_LABELS, List.of("zone")));
        int quarter = stores / 4;
        for (int id = 1; id <= stores; id++) {
            Fixture.store(cluster, id, Map.of("zone", "z" + Math.min(2, (id - 1) / quarter)));
        }
        for (int i = 0; i < stores * REGIONS_PER_STORE; i++) {
            String[] peers = {
                "" + (1 + i % quarter),
                "" + (1 + quarter + i % quarter),
                "" + (1 + 2 * quarter + i % (2 * quarter))
            };
            peers[Math.min(2, i / (2 * quarter) % 4)] += "*";
            Region region =
                    Fixture.region(
                            i + 1,
                            "%06d".formatted(i),
                            "%06d".formatted(i + 1),
                            String.join(",", peers));
            cluster.regions()
                    .put(region.toBuilder().flow(RegionFlow.ofSize(96, 1_000_000)).build());
        }
        return new Scheduling(cluster);
    }

    private static Cost run(int stores, String scenario) {
        Scheduling scheduling = unevenZones(stores);
        Cluster cluster = scheduling.cluster();
        List<Schedulers.Entry> list = new ArrayList<>(Schedulers.defaultEntries());
        switch (scenario) {
            case "hot regions" -> {
                for (int id = 1; id <= cluster.regions().size(); id++) {
                    Fixture.writes(cluster, id, 1 + id % 5, 5);
                }
            }
            case "a store leaves" -> {
                Store leaving = cluster.stores().get(1);
                leaving.info(leaving.info().withState(NodeState.REMOVING));
            }
            case "balance-range" ->
                    list =
                            List.of(
                                    new Schedulers.Entry(
                                            scenario,
                                            List.of("peer-scatter", "tikv", "1h", "t", "", ""),
                                            false));
            case "scatter-range" ->
                    list = List.of(new Schedulers.Entry(scenario, List.of("", "", "t"), false));
            default -> {}
        }
        Map<String, Object> atOnce = Map.of("history-sample-duration", "0s");
        assertEquals(
                List.of(),
                scheduling
                        .schedulers()
                        .applyPersisted(list, Map.of("balance-hot-region-scheduler", atOnce)));
        long[] examined = {0};
        scheduling.diagnosisListener((by, reason, region, store) -> examined[0]++);
        Cost most = new Cost(0, 0, 0);
        for (int tick = 0; tick < 6; tick++) {
            examined[0] = 0;
            long bytes = THREADS.getCurrentThreadAllocatedBytes();
            long cpu = THREADS.getCurrentThreadCpuTime();
            scheduling.tick(cluster.now() + 1_000, () -> false);
            most =
                    new Cost(
                            Math.max(most.examined, examined[0]),
                            Math.max(most.bytes, THREADS.getCurrentThreadAllocatedBytes() - bytes),
                            Math.max(
                                    most.cpuMicros,
                                    (THREADS.getCurrentThreadCpuTime() - cpu) / 1_000));
        }
        return most;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at rest",
                "hot regions",
                "a store leaves",
                "balance-range",
                "scatter-range"
            })
    void aTickGrowsNoFasterThanNLogN(String scenario) {
        Cost few = run(100, scenario);
        Cost many = run(1_000, scenario);

        String both = scenario + ": " + few + " with 100 stores, " + many + " with 1,000";
        System.out.println(both);
        assertTrue(few.examined > 0, both);
        assertTrue(many.examined <= GROWTH_MAX * few.examined, both);
        assertTrue(many.bytes <= GROWTH_MAX * few.bytes, both);
    }
}
