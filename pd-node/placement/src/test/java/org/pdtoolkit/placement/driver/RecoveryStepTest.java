package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.RecoveryPlan;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;

class RecoveryStepTest {
    private static final KeyPath KEYS = new KeyPath(7);
    private static final Bytes RECOVERED = KEYS.of(KeyPath.RECOVERED);

    /** Returns members that are about to start on recovered data. */
    private static SimCluster recovered(long seed, History.Origin origin) {
        SimCluster cluster = new SimCluster(seed, 3);
        cluster.store.apply(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(7)));
        cluster.store.apply(Op.Put.of(KEYS.allocId(), Bytes.ofLong(1_000)));
        Bytes limit = Bytes.ofLong(cluster.node(1).wall() * World.MILLI);
        cluster.store.apply(Op.Put.of(KEYS.timestamp(), limit));
        cluster.store.apply(Op.Put.of(KEYS.allocatorTimestamp("dc"), limit));
        cluster.nodes.forEach(node -> node.view.history = new History(5, 4, origin, 1));
        return cluster;
    }

    private static void restartAll(SimCluster cluster) {
        cluster.nodes.forEach(node -> cluster.await(() -> node.down || node.crash()));
        cluster.nodes.forEach(SimNode::restart);
        cluster.await(() -> cluster.servingNode().isPresent());
    }

    @Test
    void noMemberServesBeforeTheLimitsAreRaisedDespiteCrashes() {
        for (long seed = 0; seed < 40; seed++) {
            boolean forced = seed % 2 == 0;
            SimCluster cluster =
                    recovered(seed, forced ? History.Origin.FORCED : History.Origin.RESTORE);
            if (!forced) {
                cluster.store.apply(
                        Op.Put.of(
                                KEYS.of(KeyPath.RECOVERY_PENDING),
                                RecoveryMargins.DEFAULT.encode()));
            }
            long least = cluster.node(1).wall() + RecoveryPlan.LEAD_MILLIS;
            cluster.world.afterEach(() ->
                    assertFalse(
                            cluster.store.get(RECOVERED) == null
                                    && cluster.store.get(KEYS.leader()) != null));
            cluster.nodes.forEach(node -> node.chaos = 1);
            // Crash between skipping the revisions and raising the limits.
            cluster.await(() -> cluster.store.revision() > 1L << 50);
            cluster.nodes.forEach(node -> node.chaos = 0);
            restartAll(cluster);

            KeyValue record = cluster.store.get(RECOVERED);
            Recovery recovery = Recovery.decode(record.value());
            assertEquals(forced ? Recovery.Cause.FORCED : Recovery.Cause.RESTORE, recovery.cause());
            assertEquals(1_000, recovery.lastKnownId());
            assertNull(cluster.store.get(KEYS.of(KeyPath.RECOVERY_PENDING)));
            assertTrue(cluster.savedMillis() >= least);
            Bytes local = cluster.store.get(KEYS.allocatorTimestamp("dc")).value();
            assertTrue(local.toLong() >= least * World.MILLI);
            CompletableFuture<Long> id =
                    cluster.servingNode().orElseThrow().driver().allocateIds(1);
            cluster.await(id::isDone);
            assertTrue(id.join() >= recovery.firstNewId() && recovery.firstNewId() > 1L << 50);

            restartAll(cluster);
            assertEquals(record, cluster.store.get(RECOVERED), "the step is not repeated");
        }
    }

    /** No member can tell an older copy of its data from a long downtime. */
    @ParameterizedTest
    @CsvSource({"0, false", "20000, false", "40000, true", "86400000, true"})
    void aLongDowntimeSkipsTheIdsThatALostHistoryCouldHaveUsed(long millis, boolean skips) {
        SimCluster cluster = new SimCluster(1, 1);
        cluster.store.apply(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(7)));
        cluster.store.apply(Op.Put.of(KEYS.allocId(), Bytes.ofLong(1_000)));
        Bytes limit = Bytes.ofLong((cluster.node(1).wall() - millis) * World.MILLI);
        cluster.store.apply(Op.Put.of(KEYS.timestamp(), limit));
        restartAll(cluster);

        CompletableFuture<Long> id = cluster.servingNode().orElseThrow().driver().allocateIds(1);
        cluster.await(id::isDone);
        assertTrue(
                skips ? id.join() > millis * RecoveryPlan.VALUES_PER_MILLI : id.join() == 1_001,
                id.join().toString());
    }

    @Test
    void eachForcedHistoryHasItsOwnStep() {
        SimCluster cluster = recovered(1, History.Origin.FORCED);
        restartAll(cluster);
        cluster.nodes.forEach(
                node -> node.view.history = new History(6, 5, History.Origin.FORCED, 2));
        restartAll(cluster);
        assertEquals(6, Recovery.decode(cluster.store.get(RECOVERED).value()).history());
    }

    @Test
    void theClockIsBlamedOnlyForMoreThanTheLead() {
        SimCluster cluster = recovered(1, History.Origin.FORCED);
        restartAll(cluster);
        restartAll(cluster);
        assertTrue(logged(cluster, PlacementEvent.RecoveryLead.class));
        assertFalse(logged(cluster, PlacementEvent.ClockBehind.class));

        cluster.nodes.forEach(node -> node.wallOffsetMillis = -300_000);
        restartAll(cluster);
        assertTrue(logged(cluster, PlacementEvent.ClockBehind.class));
    }

    private static boolean logged(SimCluster cluster, Class<? extends PlacementEvent> kind) {
        return cluster.nodes.stream()
                .flatMap(node -> node.events.stream())
                .anyMatch(kind::isInstance);
    }

    @Test
    void aMigrationSkipsNothing() {
        SimCluster cluster = recovered(1, History.Origin.RESTORE);
        restartAll(cluster);
        assertNull(cluster.store.get(RECOVERED));
        assertTrue(cluster.store.revision() < 1_000);
    }
}
