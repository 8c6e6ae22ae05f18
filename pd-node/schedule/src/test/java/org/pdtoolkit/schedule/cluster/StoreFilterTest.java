package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreLimits.Change;
import org.pdtoolkit.schedule.store.StoreStats;

class StoreFilterTest {
    private static final long GIB = 1L << 30;

    private final Cluster cluster = Fixture.cluster();
    private final Store store = Fixture.store(cluster, 1, Map.of("zone", "z3"));

    private void apply(String state) {
        switch (state) {
            case "up" -> store.info(store.info().withState(NodeState.PREPARING));
            case "removed" -> store.info(store.info().withState(NodeState.REMOVED));
            case "removing" -> store.info(store.info().withState(NodeState.REMOVING));
            case "silent 5m" -> cluster.now(cluster.now() + 300_000);
            case "silent 31m" -> cluster.now(cluster.now() + 31 * 60_000);
            case "leaders in" -> store.pauseLeaderIn();
            case "leaders out" -> store.pauseLeaderOut();
            case "slow" -> store.evictedAsSlow(true);
            case "stopping" -> store.evictedAsStopping(true);
            case "trend" -> store.evictedByTrend(true);
            case "busy" -> report(0, 0, true);
            case "sends 65" -> report(65, 0, false);
            case "receives 65" -> report(0, 65, false);
            case "add limit" ->
                    cluster.limits()
                            .take(1, Change.ADD_PEER, StoreLimits.SMALL_REGION_COST, Priority.LOW);
            case "remove limit" ->
                    cluster.limits()
                            .take(1, Change.REMOVE_PEER, StoreLimits.REGION_COST, Priority.LOW);
            case "65 pending" -> regions(65, "{1p,2*}");
            case "no leaders" ->
                    cluster.settings(
                            cluster.settings()
                                    .with(Setting.REJECT_LEADER_LABELS, List.of("zone=z3")));
            default -> throw new IllegalArgumentException(state);
        }
    }

    private void report(int sending, int receiving, boolean busy) {
        StoreStats s = store.stats();
        store.heartbeat(
                new StoreStats(
                        s.capacityBytes(),
                        s.availableBytes(),
                        s.usedBytes(),
                        0,
                        sending,
                        receiving,
                        busy,
                        false,
                        0,
                        Map.of(),
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0),
                cluster.now());
    }

    private void regions(int count, String peers) {
        for (int i = 0; i < count; i++) {
            Region region = Fixture.region(100 + i, peers);
            KeySpan keys = new KeySpan(Bytes.ofLong(i), Bytes.ofLong(i + 1));
            cluster.regions().put(region.toBuilder().span(keys).build());
        }
    }

    /**
     * Each row is a store state. The columns give the expected rejection reason when the store is
     * the source or the target of a leader or a region. An empty cell means that the store is
     * accepted.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
ID | STATES       | L_SOURCE     | L_TARGET     | R_SOURCE | R_TARGET     | SCATTER
-  | up           |              |              |          |              |
L1 | silent 5m    | Disconnected | Disconnected |          | Disconnected | Disconnected
L2 | busy         |              | Busy         | Busy     | Busy         | Busy
L3 | busy,removed | Removed      | Removed      | Busy     | Removed      | Removed
-  | removing     |              | Removing     |          | Removing     | Removing
-  | silent 31m   | Down         | Down         |          | Down         | Down
-  | leaders in   |              | RejectLeader |          |              |
-  | leaders out  | RejectLeader |              |          |              |
L4 | slow         |              | RejectLeader |          |              |
L4 | stopping     |              | RejectLeader |          |              |
L4 | trend        |              | RejectLeader |          |              |
-  | sends 65     |              |              | Snapshot | Snapshot     |
-  | receives 65  |              |              | Snapshot | Snapshot     |
-  | add limit    |              |              |          | Add          |
-  | remove limit |              |              | Remove   |              |
-  | 65 pending   |              |              |          | Pending      |
-  | no leaders   |              | RejectLeader |          |              |
""")
    void eachStateExcludesAStoreFromSomeRoles(
            String id,
            String states,
            String leaderSource,
            String leaderTarget,
            String regionSource,
            String regionTarget,
            String scatterTarget) {
        for (String state : states.split(",")) {
            apply(state);
        }
        assertEquals(leaderSource, check(Role.LEADER_SOURCE));
        assertEquals(leaderTarget, check(Role.LEADER_TARGET));
        assertEquals(regionSource, check(Role.REGION_SOURCE));
        assertEquals(regionTarget, check(Role.REGION_TARGET));
        assertEquals(scatterTarget, check(Role.SCATTER_TARGET));
        String hotTarget = "L4".equals(id) ? "RejectLeader" : regionTarget;
        assertEquals(hotTarget, check(Role.HOT_REGION_TARGET));
    }

    private String check(Role role) {
        Reason reason = StoreFilter.check(cluster, store, role, Priority.MEDIUM);
        return reason == null ? null : reason.text().replaceAll("^Store|(Peer)?Throttled$", "");
    }

    @Test
    void l1ThePermanentCheckIgnoresTemporaryStates() {
        apply("silent 5m");
        apply("no leaders");
        assertNull(StoreFilter.checkPermanent(cluster, store, Role.REGION_TARGET));
        assertEquals(
                Reason.STORE_REJECT_LEADER,
                StoreFilter.checkPermanent(cluster, store, Role.LEADER_TARGET));
    }

    @Test
    void aPauseEndsAfterTheLastResume() {
        store.pauseLeaderIn();
        store.pauseLeaderIn();
        store.resumeLeaderIn();
        assertEquals("RejectLeader", check(Role.LEADER_TARGET));
        store.resumeLeaderIn();
        assertNull(check(Role.LEADER_TARGET));
    }

    @Test
    void l5AStoreForASpecialUseIsLeftAlone() {
        Store kept = Fixture.store(cluster, 2, Map.of("specialUse", "reserved"));
        assertEquals(Reason.STORE_NOT_MATCH_RULE, StoreFilter.specialSource(cluster, kept));
        assertEquals(Reason.STORE_NOT_MATCH_RULE, StoreFilter.specialTarget(kept));
        assertNull(StoreFilter.specialTarget(kept, StoreFilter.RESERVED_USE));
        kept.heartbeat(StoreStats.ofSpace(100 * GIB, GIB, 99 * GIB), cluster.now());
        assertNull(StoreFilter.specialSource(cluster, kept), "it runs out of space");
        assertNull(StoreFilter.specialTarget(store));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | CAPACITY_GIB | FREE_GIB | REGIONS | LOW
                    L9 | 128          | 16       | 0       | false
                    L9 | 128          | 16       | 101     | true
                    L9 | 128          | 32       | 101     | false
                    L9 | 0            | 32       | 101     | false
                    -  | 30           | 5        | 0       | true
                    """)
    void aStoreWithFewRegionsIsNotLowOnSpace(
            String id, long capacity, long free, int regions, boolean low) {
        regions(regions, "{1*}");
        store.heartbeat(
                StoreStats.ofSpace(capacity * GIB, free * GIB, (capacity - free) * GIB),
                cluster.now());
        assertEquals(low, StoreFilter.lowSpace(cluster, store), id);
    }
}
