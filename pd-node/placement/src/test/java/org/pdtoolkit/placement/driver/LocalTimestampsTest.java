package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent.AllocatorElected;
import org.pdtoolkit.placement.PlacementEvent.AllocatorElected.Cause;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.placement.tso.Timestamps;

/** Tests Local TSO with six members in three datacentres, without random faults. */
class LocalTimestampsTest {
    private static final List<String> DATACENTRES =
            List.of("dc-1", "dc-1", "dc-2", "dc-2", "dc-3", "dc-3");

    private final SimCluster cluster = new SimCluster(7, DATACENTRES);

    private Optional<SimNode> allocator(String datacentre) {
        return cluster.nodes.stream()
                .filter(node -> !node.down && serves(node, datacentre))
                .findFirst();
    }

    private static boolean serves(SimNode node, String datacentre) {
        try {
            node.driver().allocateTimestamps(datacentre, 1);
            return true;
        } catch (PlacementException refused) {
            return false;
        }
    }

    private void awaitAll() {
        cluster.await(() ->
                cluster.servingNode().isPresent()
                        && DATACENTRES.stream().allMatch(each -> allocator(each).isPresent()));
    }

    private long local(String datacentre) {
        return allocator(datacentre).orElseThrow().driver().allocateTimestamps(datacentre, 1);
    }

    private long global(long count) {
        CompletableFuture<Long> answer =
                cluster.servingNode().orElseThrow().driver().allocateGlobalTimestamps(count);
        cluster.await(answer::isDone);
        return answer.join();
    }

    @Test
    void eachDatacentreIsServedByOneOfItsMembers() {
        awaitAll();
        for (String datacentre : DATACENTRES) {
            int number = (int) allocator(datacentre).orElseThrow().id;
            assertEquals(datacentre, DATACENTRES.get(number - 1));
        }
        cluster.run(World.SECOND);
        PdDatacentres any = cluster.node(1).driver();
        assertEquals(List.of("dc-1", "dc-2", "dc-3"), List.copyOf(any.allocators().keySet()));
        any.allocators()
                .forEach((name, leader) ->
                        assertEquals(allocator(name).map(node -> node.id), leader.map(Member::id)));
        assertEquals("dc-2", any.locations().get(4L));
    }

    /** Waits for an election of the allocator of dc-2 on a member, and returns its event. */
    private AllocatorElected awaitElection(SimNode node) {
        node.events.clear();
        cluster.await(() -> serves(node, "dc-2"));
        return node.events.stream()
                .filter(AllocatorElected.class::isInstance)
                .map(AllocatorElected.class::cast)
                .filter(event -> event.datacentre().equals("dc-2"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anElectionNamesThePreviousAllocatorAndTheCause() {
        awaitAll();
        SimNode first = allocator("dc-2").orElseThrow();
        SimNode second = cluster.node(first.id == 3 ? 4 : 3);
        first.crash();
        AllocatorElected gone = awaitElection(second);
        assertEquals(
                List.of(first.id, Cause.GONE, false),
                List.of(gone.previous(), gone.cause(), gone.remote()));
        assertTrue(gone.leaderlessMillis() < 1_000, gone.toString());

        SimNode remote = cluster.node(6);
        CompletableFuture<Void> unused = remote.driver().transferAllocator("dc-2", remote.name);
        AllocatorElected moved = awaitElection(remote);
        assertEquals(
                List.of(second.id, Cause.TRANSFER, true),
                List.of(moved.previous(), moved.cause(), moved.remote()));

        AllocatorElected back = awaitElection(second);
        assertEquals(List.of(remote.id, Cause.RETURN), List.of(back.previous(), back.cause()));
    }

    @Test
    void globalTimestampsLieBetweenTheLocalOnesBeforeAndAfter() {
        awaitAll();
        long last = 0;
        for (int i = 0; i < 50; i++) {
            for (String datacentre : List.of("dc-1", "dc-2", "dc-3")) {
                long local = local(datacentre);
                assertTrue(local > last, "a local timestamp is not above the global one before it");
            }
            long before = Math.max(local("dc-1"), Math.max(local("dc-2"), local("dc-3")));
            last = global(5);
            assertTrue(last - 4 > before, "a global timestamp is not above the local ones before");
        }
        SimNode leader = cluster.servingNode().orElseThrow();
        PlacementException refused =
                assertThrows(PlacementException.class, () -> leader.driver().allocateTimestamps(1));
        assertEquals(PlacementError.TSO_SHARED, refused.error());
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 100, 300, 800})
    void aGlobalTimestampTakesOneRoundTripAndStaysNearTheClock(long roundTripMillis) {
        awaitAll();
        // Let the clocks pass the upper bounds above which the allocators started.
        cluster.run(10 * World.SECOND);
        SimNode leader = cluster.servingNode().orElseThrow();
        leader.peerDelayNanos = roundTripMillis * World.MILLI / 2;
        for (int i = 0; i < 60; i++) {
            long before = Math.max(local("dc-1"), Math.max(local("dc-2"), local("dc-3")));
            long began = cluster.world.now();
            long global = global(1);
            long tookMillis = (cluster.world.now() - began) / World.MILLI;
            // The first request measures the round trip.
            long trips = i == 0 ? 2 : 1;
            assertTrue(tookMillis < (trips + 0.5) * roundTripMillis, i + " took " + tookMillis);
            assertTrue(global > before);
            long aheadMillis = Timestamps.physicalMillis(global) - leader.wall();
            assertTrue(aheadMillis < roundTripMillis, i + " is ahead by " + aheadMillis);
            // Send the first half of the requests back to back, and the others after pauses.
            cluster.run(i < 30 ? 0 : 333 * World.MILLI);
        }
    }

    @Test
    void aGlobalRequestTimesOutIfAnAllocatorStaysAhead() {
        awaitAll();
        SimNode leader = cluster.servingNode().orElseThrow();
        leader.peerDelayNanos = 100 * World.MILLI;
        SimNode runaway = allocator(leader.id <= 2 ? "dc-2" : "dc-1").orElseThrow();
        long timestamp = local("dc-1");
        CompletableFuture<Long> answer = leader.driver().allocateGlobalTimestamps(1);
        for (int i = 0; i < 40; i++) {
            timestamp += Timestamps.of(1_000, 0);
            assertFalse(runaway.driver().syncMaxTimestamp(timestamp).isCompletedExceptionally());
            cluster.run(100 * World.MILLI);
        }
        assertTrue(answer.isCompletedExceptionally(), answer.toString());
    }

    @Test
    void timestampsOfADatacentreEndInItsSuffixAndLeaveRoomForTheOthers() {
        awaitAll();
        long step = 1L << PdDatacentres.SUFFIX_BITS;
        for (String datacentre : List.of("dc-1", "dc-2", "dc-3")) {
            int suffix =
                    Integer.parseInt(
                            cluster.store.get(cluster.keys().suffix(datacentre)).value().toUtf8());
            PdDatacentres here = allocator(datacentre).orElseThrow().driver();
            long first = here.allocateTimestamps(datacentre, 1);
            long third = here.allocateTimestamps(datacentre, 2);
            assertEquals(suffix, first % step);
            assertEquals(first + 2 * step, third);
        }
    }

    @Test
    void aTransferEndsOnTheNamedMember() {
        awaitAll();
        SimNode from = allocator("dc-2").orElseThrow();
        SimNode to = cluster.node(from.id == 3 ? 4 : 3);
        long before = local("dc-2");
        CompletableFuture<Void> ordered = from.driver().transferAllocator("dc-2", to.name);
        long took = cluster.await(() -> serves(to, "dc-2"));
        assertTrue(ordered.isDone() && took < 300 * World.MILLI, "took " + took);
        assertTrue(local("dc-2") > before);
        cluster.run(World.SECOND);
        assertEquals(null, cluster.store.get(cluster.keys().nextAllocator("dc-2")));
    }

    /**
     * A member must respect an allocator transfer that is requested after it read the allocator's
     * state but before it campaigns.
     */
    @Test
    void aTransferToAMemberThatHasJustDiedIsRefusedAndTheHolderKeepsServing() {
        awaitAll();
        SimNode leader = cluster.servingNode().orElseThrow();
        SimNode holder = allocator("dc-3").orElseThrow();
        SimNode target = cluster.node(holder.id == 5 ? 6 : 5);
        target.crash();

        CompletableFuture<Void> transfer = leader.driver().transferAllocator("dc-3", target.name);
        cluster.await(transfer::isDone);

        String refusal = assertThrows(CompletionException.class, transfer::join).getMessage();
        assertTrue(refusal.contains(target.name + " is not responding"), refusal);
        cluster.run(World.SECOND);
        assertTrue(serves(holder, "dc-3"));
    }

    @Test
    void nobodyElseWinsWhileATransferIsOrdered() {
        awaitAll();
        SimNode from = allocator("dc-1").orElseThrow();
        SimNode other = cluster.node(from.id == 1 ? 2 : 1);
        // Delay the other member's campaign, so that it has seen the allocator without a leader but
        // has not yet acquired it.
        other.writeDelayNanos = 400 * World.MILLI;
        from.crash();
        cluster.await(() -> cluster.store.get(cluster.keys().allocator("dc-1")) == null);
        cluster.run(100 * World.MILLI);
        cluster.store.apply(Op.Put.of(cluster.keys().nextAllocator("dc-1"), Bytes.utf8("5"), 0));
        cluster.await(() -> allocator("dc-1").isPresent());
        assertEquals(5, allocator("dc-1").orElseThrow().id);
    }

    @Test
    void membersElsewhereServeADatacentreThatIsDownAndGiveItBack() {
        awaitAll();
        long before = Math.max(local("dc-3"), global(1));
        cluster.node(5).crash();
        cluster.node(6).crash();
        cluster.await(() -> cluster.servingNode().isPresent() && allocator("dc-3").isPresent());
        assertTrue(global(1) > before);
        long between = local("dc-3");
        assertTrue(between > before);
        cluster.node(5).restart();
        cluster.await(() -> serves(cluster.node(5), "dc-3"));
        assertTrue(local("dc-3") > between);
    }

    @Test
    void anAllocatorThatIsGoneIsNotWaitedForForever() {
        awaitAll();
        SimNode leader = cluster.servingNode().orElseThrow();
        SimNode dead =
                cluster.nodes.stream()
                        .filter(node -> node != leader && servesAny(node))
                        .findFirst()
                        .orElseThrow();
        long before = global(1);
        dead.crash();
        long took =
                cluster.await(() -> {
                    try {
                        return global(1) > before;
                    } catch (RuntimeException notYet) {
                        return false;
                    }
                });
        assertTrue(took < 5 * World.SECOND, "took " + took);
    }

    private static boolean servesAny(SimNode node) {
        return DATACENTRES.stream().anyMatch(each -> serves(node, each));
    }

    /**
     * BR resets the timestamp after a restore; all datacentres must follow, however large the jump.
     */
    @Test
    void timestampsThatWereLiftedByDaysAreFollowedEverywhere() {
        awaitAll();
        long days = global(1) + (10 * 86_400_000L << 18);
        CompletableFuture<PdRestore.ResetResult> lifted =
                cluster.servingNode().orElseThrow().driver().resetTimestamp(days, Long.MAX_VALUE);
        cluster.await(lifted::isDone);
        assertEquals(PdRestore.ResetResult.DONE, lifted.join());
        long next = global(3);
        assertTrue(next > days);
        for (String datacentre : DATACENTRES) {
            assertTrue(local(datacentre) > next);
        }
        cluster.run(10 * World.SECOND);
        assertTrue(global(1) > next);
    }

    @Test
    void withoutDatacentresNothingIsWrittenForThem() {
        SimCluster plain = SimCluster.serving();
        plain.run(World.SECOND);
        assertTrue(
                plain.store.pairs().keySet().stream()
                        .noneMatch(key -> key.toUtf8().matches(".*/(lt[as]|dc-location)/.*")));
        assertTrue(plain.node(1).driver().allocateTimestamps(1) > 0);
        assertEquals(0, plain.node(1).driver().allocators().size());
    }
}
