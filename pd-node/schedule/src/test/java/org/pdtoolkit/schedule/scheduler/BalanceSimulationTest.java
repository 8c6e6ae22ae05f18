package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.checker.Patrol;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Simulates ten stores with 2,000 regions that execute commands immediately. The cluster must reach
 * balance without unnecessary moves and then stay stable. Prints the cost of each run.
 */
@Tag("slow")
class BalanceSimulationTest {
    private static final int STORES = 10;
    private static final int REGIONS = 2_000;
    private static final long REGION_MIB = 96;
    private static final long CAPACITY_MIB = 2L << 20;

    private static final long HEARTBEAT_MILLIS = 10_000;

    /** The cluster counts as balanced after this time without an operator. */
    private static final long QUIET_MILLIS = 60_000;

    private static final long TOO_LONG_MILLIS = 600_000;

    private Cluster cluster;
    private OperatorController operators;
    private Schedulers schedulers;
    private Patrol patrol;
    private FakeStores stores;
    private long began;

    @BeforeEach
    void prepare() {
        cluster = Fixture.cluster();
        cluster.settings(
                cluster.settings()
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0));
        operators = new OperatorController(cluster);
        schedulers = new Schedulers(cluster, operators);
        schedulers.applyPersisted(
                List.of(
                        new Schedulers.Entry("balance-region", List.of(), false),
                        new Schedulers.Entry("balance-leader", List.of(), false)),
                Map.of());
        patrol = new Patrol(cluster, operators);
        Fixture.stores(cluster, STORES);
        count();
    }

    private void count() {
        stores = new FakeStores(cluster, operators);
        stores.report(CAPACITY_MIB);
        began = cluster.now();
    }

    /** Assigns peers to stores round-robin. The first peer of each region is its leader. */
    private void fill() {
        for (int i = 0; i < REGIONS; i++) {
            int first = i % STORES;
            int second = (first + 1 + i / STORES % 3) % STORES;
            int third = (second + 1 + i / STORES % 4) % STORES;
            put(i, first + 1, second + 1, third + 1);
        }
    }

    private void put(int i, int first, int second, int third) {
        String start = i == 0 ? "" : String.format("%05d", i);
        String end = i == REGIONS - 1 ? "" : String.format("%05d", i + 1);
        String peers = String.format("{%d*,%d,%d}", first, second, third);
        cluster.regions()
                .put(
                        Fixture.region(i + 1, start, end, peers).toBuilder()
                                .flow(RegionFlow.ofSize(REGION_MIB, 960_000))
                                .build());
    }

    private void step() {
        cluster.now(cluster.now() + Scheduler.INTERVAL_MIN_MILLIS);
        patrol.tick(DiagnosisListener.SILENT, () -> false);
        schedulers.tick();
        operators.tick();
        stores.executeCommands();
        if (cluster.now() % HEARTBEAT_MILLIS < Scheduler.INTERVAL_MIN_MILLIS) {
            stores.report(CAPACITY_MIB);
        }
    }

    private void stepUntil(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            assertTrue(cluster.now() - began < TOO_LONG_MILLIS, "never ends");
            step();
        }
    }

    /** Runs until the schedulers stop creating operators. */
    private void settle(String name) {
        long lastCommand = cluster.now();
        int seen = 0;
        while (cluster.now() - lastCommand < QUIET_MILLIS) {
            assertTrue(cluster.now() - began < TOO_LONG_MILLIS, name + " never ends");
            step();
            if (stores.commands() != seen) {
                seen = stores.commands();
                lastCommand = cluster.now();
            }
        }
        System.out.printf(
                "%s: %d leaders and %d peers moved, %d commands, %.1f s; leaders %s, peers %s%n",
                name,
                stores.leadersMoved(),
                stores.peersMoved(),
                stores.commands(),
                (lastCommand - began) / 1_000.0,
                spread(this::leaders),
                spread(this::peers));
        assertEquals(0, stores.comebacks(), "peers that came back to a store they had left");
    }

    private double leaders(Store store) {
        return cluster.regions().onStore(store.id()).count(Part.LEADER) / store.leaderWeight();
    }

    private double peers(Store store) {
        return cluster.regions().onStore(store.id()).count() / store.regionWeight();
    }

    private String spread(ToDoubleFunction<Store> load) {
        return String.format(
                "%.0f to %.0f",
                cluster.stores().all().stream().mapToDouble(load).min().orElse(0),
                cluster.stores().all().stream().mapToDouble(load).max().orElse(0));
    }

    /** Asserts that no two stores differ by more than the tolerance. */
    private void assertEven(ToDoubleFunction<Store> load, double tolerated) {
        double least = cluster.stores().all().stream().mapToDouble(load).min().orElse(0);
        double most = cluster.stores().all().stream().mapToDouble(load).max().orElse(0);
        assertTrue(most - least <= tolerated, least + " to " + most);
    }

    @Test
    void allLeadersOnOneStoreSpreadOverTheOthers() {
        for (int i = 0; i < REGIONS; i++) {
            put(i, 1, 2 + i % 9, 2 + (i + 1 + i / 9 % 8) % 9);
        }
        settle("all leaders on one store");
        assertEven(this::leaders, 10);
        assertEven(this::peers, 14);
    }

    @Test
    void aNewStoreGetsItsShareAndNoMore() {
        fill();
        Fixture.store(cluster, 11, Map.of());
        count();
        settle("a new store");
        assertEven(this::leaders, 10);
        assertEven(this::peers, 14);
        int share = REGIONS * 3 / (STORES + 1);
        assertTrue(stores.peersMoved() <= share + 1, stores.peersMoved() + " for " + share);
    }

    @Test
    void aStoreThatIsRemovedIsFreeOfLeadersLongBeforeItIsEmpty() {
        fill();
        cluster.settings(cluster.settings().with(Setting.DEFAULT_ADD_PEER_LIMIT, 600.0));
        Store removed = cluster.stores().get(10);
        removed.info(removed.info().withState(NodeState.REMOVING));
        StoreRegions held = cluster.regions().onStore(10);
        stepUntil(() -> held.count(Part.LEADER) == 0);
        assertTrue(held.count() > 300, held.count() + " of 600 peers are left");
        stepUntil(() -> held.count() == 0);
        cluster.stores().remove(10);
        settle("a removed store");
        assertEven(this::leaders, 10);
        assertEven(this::peers, 14);
    }

    @Test
    void weightsAreReached() {
        fill();
        for (Store store : cluster.stores().all()) {
            double weight = store.id() <= 5 ? 1 : 2;
            store.weights(weight, weight);
        }
        settle("uneven weights");
        assertEven(this::leaders, 10);
        assertEven(this::peers, 14);
    }

    @Test
    void nothingMovesInABalancedCluster() {
        fill();
        settle("balanced from the start");
        assertEquals(0, stores.commands());
    }
}
