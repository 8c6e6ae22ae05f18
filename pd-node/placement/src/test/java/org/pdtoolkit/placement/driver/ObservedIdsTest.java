package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.schedule.cluster.PeerIds;

/** Tests ids that are in use although the allocator has no record of them, as after a restore. */
class ObservedIdsTest {
    private final SimCluster cluster = SimCluster.serving();
    private final SimNode leader = cluster.node(1);
    private final PeerIds pool = leader.driver().idPool();

    private long allocate(SimNode node) {
        CompletableFuture<Long> id = node.driver().allocateIds(1);
        cluster.await(id::isDone);
        return id.join();
    }

    private SimNode failOver() {
        leader.crash();
        cluster.run(1_100 * World.MILLI);
        cluster.raft.elect(cluster.node(2));
        cluster.await(cluster.node(2)::serving);
        return cluster.node(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {500, 1_000, 1_001, 1L << 40, Long.MAX_VALUE, 0xf000_0000_0000_0000L})
    void allocationContinuesAboveAnObservedId(long seen) {
        assertEquals(1, pool.next());
        assertTrue(pool.observe(seen));
        long peer = pool.next();
        assertTrue(peer == PeerIds.NONE || peer == seen + 1, "new peer " + peer);
        long id = allocate(leader);
        assertEquals(peer == PeerIds.NONE ? seen + 1 : seen + 2, id);
        assertTrue(pool.observe(id), "its own ids are always accepted");
        assertTrue(Long.compareUnsigned(allocate(failOver()), id) > 0);
    }

    @Test
    void anObservedIdIsStoredWithoutARequestAndLoggedOnce() {
        for (long seen : List.of(50_000L, 90_000L)) {
            pool.observe(seen);
            cluster.run(World.SECOND);
        }
        assertEquals(
                List.of(new PlacementEvent.UnreservedIdSeen(50_000, 1_000)),
                leader.events.stream()
                        .filter(PlacementEvent.UnreservedIdSeen.class::isInstance)
                        .toList());
        assertTrue(allocate(failOver()) > 90_000);
    }

    @Test
    void anIdThatAFollowerObservedCountsWhenItLeads() {
        cluster.node(2).driver().idPool().observe(70_000);
        assertEquals(PeerIds.NONE, cluster.node(2).driver().idPool().next());
        assertEquals(70_001, allocate(failOver()));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, -1_001, 0xf000_0000_0000_0001L})
    void anIdNearTheEndIsRejectedAndChangesNothing(long seen) {
        assertFalse(pool.observe(seen));
        assertEquals(1, allocate(leader));
    }

    @Test
    void newPeersGetIdsWithoutWaitingAndOnlyFromStoredWindows() {
        for (long expected = 1; expected <= 5_000; expected++) {
            assertEquals(expected, pool.next());
            if (expected % 400 == 0) {
                cluster.run(200 * World.MILLI);
            }
        }
        leader.refuseWrites = true;
        long stored = cluster.store.get(cluster.keys().allocId()).value().toLong();
        for (int i = 0; i < 3_000; i++) {
            assertTrue(pool.next() <= stored);
        }
    }
}
