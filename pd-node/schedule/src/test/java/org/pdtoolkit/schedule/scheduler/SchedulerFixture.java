package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * A test cluster with a given number of regions per store. Filler regions have one peer each and
 * keys starting at {@code ~}, so that tests can add other regions before them.
 */
final class SchedulerFixture {
    private static final long GIB = 1L << 30;

    /**
     * How many times to run a scheduler. Schedulers pick at random, so one run without an operator
     * proves little.
     */
    private static final int ROUNDS = 50;

    final Cluster cluster = Fixture.cluster();
    final OperatorController operators = new OperatorController(cluster);
    private int regions;

    /**
     * Adds stores with ids from 1, each leading the given number of regions of size {@code mib}.
     */
    SchedulerFixture leading(long mib, int... counts) {
        for (int i = 0; i < counts.length; i++) {
            long id = i + 1;
            if (cluster.stores().get(id) == null) {
                Fixture.store(cluster, id, Map.of());
            }
            lead(id, counts[i], mib);
        }
        return this;
    }

    SchedulerFixture lead(long storeId, int count, long mib) {
        for (int i = 0; i < count; i++) {
            String start = String.format("~%06d", regions);
            String end = String.format("~%06d", regions + 1);
            regions++;
            put(Fixture.region(100_000 + regions, start, end, "{" + storeId + "*}"), mib);
        }
        return this;
    }

    Region put(Region region, long mib) {
        Region sized = region.toBuilder().flow(RegionFlow.ofSize(mib, mib * 10_000)).build();
        cluster.regions().put(sized);
        return sized;
    }

    SchedulerFixture set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
        return this;
    }

    int leaders(long storeId) {
        return cluster.regions().onStore(storeId).count(Part.LEADER);
    }

    Store store(long id) {
        return cluster.stores().get(id);
    }

    /** Puts a store into a state: up, busy, disconnected, down or Removing. */
    void state(long id, String state) {
        Store store = store(id);
        switch (state) {
            case "busy" -> store.heartbeat(busy(), cluster.now());
            case "disconnected" -> store.heartbeat(store.stats(), cluster.now() - 60_000);
            case "down" -> store.heartbeat(store.stats(), cluster.now() - 3_500_000);
            case "removing" -> store.info(store.info().withState(NodeState.REMOVING));
            default -> store.heartbeat(store.stats(), cluster.now());
        }
    }

    private static StoreStats busy() {
        return new StoreStats(
                100 * GIB, 90 * GIB, 10 * GIB, 0, 0, 0, true, false, 0, Map.of(), 0, 0, 0, 0, 0, 0,
                0);
    }

    /**
     * Returns the steps of the scheduler's first operator, or {@code none} if it creates no
     * operator.
     */
    String first(Scheduler scheduler) {
        List<Operator> found = rounds(scheduler);
        return found.isEmpty() ? "none" : StepNotation.of(found.get(0));
    }

    List<Operator> rounds(Scheduler scheduler) {
        List<Operator> found = new ArrayList<>();
        for (int i = 0; i < ROUNDS && found.isEmpty(); i++) {
            found.addAll(scheduler.schedule(DiagnosisListener.SILENT));
        }
        return found;
    }
}
