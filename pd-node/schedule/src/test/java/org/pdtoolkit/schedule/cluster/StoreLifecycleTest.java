package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.StoreLifecycle.Due;
import org.pdtoolkit.schedule.cluster.StoreLifecycle.Step;
import org.pdtoolkit.schedule.cluster.StoreProgress.Action;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

class StoreLifecycleTest {
    private final Cluster cluster = Fixture.cluster();
    private final StoreLifecycle life = new StoreLifecycle(cluster);

    /** Adds the regions {@code [from, until)}, each of 1 MiB. */
    private void regions(int from, int until, String peers) {
        for (int i = from; i < until; i++) {
            KeySpan keys = new KeySpan(Bytes.ofLong(i), Bytes.ofLong(i + 1));
            cluster.regions()
                    .put(
                            Fixture.region(1_000 + i, peers).toBuilder()
                                    .span(keys)
                                    .flow(RegionFlow.ofSize(1, 10))
                                    .build());
        }
    }

    private List<Due> tick(boolean prepared) {
        cluster.now(cluster.now() + StoreLifecycle.TICK_MILLIS);
        return life.tick(prepared, 1_000);
    }

    private Store store(long id, NodeState state) {
        Store store = Fixture.store(cluster, id, Map.of());
        store.info(store.info().withState(state));
        return store;
    }

    @Test
    void theFirstCheckIsDueAfterOneInterval() {
        cluster.now(cluster.now() + StoreLifecycle.TICK_MILLIS - 1);
        assertFalse(life.due());
        cluster.now(cluster.now() + 1);
        assertTrue(life.due());
        life.tick(true, 0);
        assertFalse(life.due());
    }

    @Test
    void p2EstimatesTheRemainingTimeOfARemoval() {
        store(1, NodeState.REMOVING);
        store(2, NodeState.SERVING);
        regions(0, 100, "{1*}");
        assertEquals(List.of(), tick(true));
        assertEquals(new StoreProgress(Action.REMOVING, 0, 0, Double.MAX_VALUE), life.progress(1));
        regions(0, 10, "{2*}");
        assertEquals(List.of(), tick(true));
        assertEquals(new StoreProgress(Action.REMOVING, 0.1, 1, 90), life.progress(1));
        assertEquals(life.progress(1), life.progress(Action.REMOVING));
        assertNull(life.progress(Action.PREPARING));
        regions(10, 100, "{2*}");
        assertEquals(List.of(), tick(false), "it may hold regions that are not reported yet");
        assertEquals(List.of(new Due(1, Step.BURY)), tick(true));
        assertEquals(List.of(new Due(1, Step.BURY)), tick(true), "until it is done");
        cluster.stores().get(1).info(cluster.stores().get(1).info().withState(NodeState.REMOVED));
        assertEquals(List.of(), tick(true));
        assertNull(life.progress(1));
    }

    @Test
    void theSpeedIsThatOfTheLastTenMinutes() {
        store(1, NodeState.REMOVING);
        regions(0, 300, "{1*}");
        for (int i = 0; i < 100; i++) {
            tick(true);
            regions(i, i + 1, "{2*}");
        }
        assertEquals(0.1, life.progress(1).mibPerSecond(), 1e-9);
        for (int i = 0; i < 31; i++) {
            tick(true);
        }
        assertEquals(0.05, life.progress(1).mibPerSecond(), 1e-9);
        assertEquals(4_000, life.progress(1).secondsLeft(), 1e-6);
    }

    @Test
    void aNewStoreServesWhenItHasMostOfItsShare() {
        store(1, NodeState.SERVING);
        store(2, NodeState.SERVING);
        store(3, NodeState.SERVING);
        store(4, NodeState.PREPARING);
        regions(0, 400, "{1*,2,3}");
        assertEquals(List.of(), tick(false));
        assertEquals(List.of(), tick(true));
        assertEquals(0, life.progress(4).done());
        regions(0, 135, "{1*,2,4}");
        assertEquals(List.of(), tick(true));
        assertEquals(0.5, life.progress(4).done(), 1e-9);
        regions(135, 270, "{1*,2,4}");
        assertEquals(List.of(new Due(4, Step.SERVE)), tick(true));
        assertEquals(1, life.progress(4).done());
    }

    @Test
    void inANewClusterOrAfterTwoDaysAStoreServesAtOnce() {
        Store store = store(1, NodeState.PREPARING);
        regions(0, 99, "{2*}");
        assertEquals(List.of(new Due(1, Step.SERVE)), tick(false));
        regions(99, 200, "{2*}");
        assertEquals(List.of(), tick(false));
        StoreInfo info = store.info();
        long start = 1_700_000_000;
        store.info(
                new StoreInfo(
                        1,
                        info.address(),
                        "",
                        "",
                        "",
                        "",
                        "",
                        Map.of(),
                        NodeState.PREPARING,
                        false,
                        start,
                        (start + 48 * 3_600) * 1_000_000_000));
        assertEquals(List.of(new Due(1, Step.SERVE)), tick(false));
    }

    @Test
    void aRangeCountsOnlyForStoresThatMatchItsRules() {
        store(1, NodeState.SERVING);
        store(2, NodeState.SERVING);
        store(3, NodeState.SERVING);
        Store flash = Fixture.store(cluster, 4, Map.of("engine", "tiflash"));
        flash.info(flash.info().withState(NodeState.PREPARING));
        regions(0, 400, "{1*,2,3}");
        KeySpan table = new KeySpan(Bytes.ofLong(100), Bytes.ofLong(150));
        LabelConstraint engine =
                new LabelConstraint("engine", LabelConstraint.Op.IN, List.of("tiflash"));
        Rule rule =
                Rule.of("tiflash", "t", Rule.Role.LEARNER, 1)
                        .withSpan(table)
                        .withConstraints(engine);
        cluster.rules(cluster.rules().change().set(rule).build(1));
        assertEquals(List.of(), tick(true));
        regions(100, 145, "{1*,2,3,4L}");
        assertEquals(List.of(new Due(4, Step.SERVE)), tick(true));
    }

    @Test
    void aTombstoneIsDeletedAfterThirtyDays() {
        store(1, NodeState.REMOVED);
        assertEquals(List.of(), tick(true));
        cluster.now(cluster.now() + 30L * 24 * 3_600_000);
        assertEquals(List.of(new Due(1, Step.FORGET)), tick(true));
    }

    @Test
    void aNewLeaderCountsFromThePersistedLastHeartbeat() {
        Store store = new Store(StoreInfo.of(1, "store1", Map.of()).withState(NodeState.REMOVED));
        cluster.stores().put(store);
        assertEquals(List.of(), tick(true), "nobody knows when it was heard last");
        store.restoreLastHeartbeat(cluster.now() - 600_000);
        assertFalse(StoreFilter.down(cluster, store));
        store.restoreLastHeartbeat(cluster.now() - 700_000);
        assertEquals(600_000, store.silentMillis(cluster.now()));
        assertEquals(List.of(), tick(true));
        cluster.now(cluster.now() + 30L * 24 * 3_600_000);
        assertEquals(List.of(new Due(1, Step.FORGET)), tick(true));
    }
}
