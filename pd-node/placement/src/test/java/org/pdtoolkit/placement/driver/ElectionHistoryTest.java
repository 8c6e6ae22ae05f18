package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;

/** Tests the history of recent elections. */
class ElectionHistoryTest {
    private final SimCluster cluster = SimCluster.serving();

    /** Returns the history as read from the given member. */
    private List<Election> history(int number) {
        cluster.run(World.SECOND);
        var answer = cluster.node(number).driver().elections();
        cluster.await(answer::isDone);
        return answer.join();
    }

    @Test
    void anyMemberReturnsEachElectionWithItsCause() {
        assertEquals("first election", history(2).get(0).cause());
        var moved = cluster.node(1).driver().transferLeader("pd2");
        cluster.await(() -> cluster.node(2).serving());
        cluster.await(moved::isDone);
        Election second = history(3).get(0);
        assertEquals(
                List.of("pd2", "pd1", "handed over: transfer requested"),
                List.of(second.leader(), second.previous(), second.cause()));

        cluster.raft.automatic = true;
        cluster.node(2).crash();
        cluster.await(() -> cluster.servingNode().isPresent());
        SimNode third = cluster.servingNode().orElseThrow();
        List<Election> all = history((int) third.id);
        assertEquals(3, all.size());
        assertEquals("pd2", all.get(0).previous());
        assertEquals("gone", all.get(0).cause());
        assertEquals(third.name, all.get(0).leader());
        assertTrue(all.get(0).claimMillis() + all.get(0).prepareMillis() < 100);
    }

    /**
     * The reason for a leader transfer must be persisted before the transfer starts, because a
     * write during the Raft transfer may be lost.
     */
    @Test
    void whyALeaderHandsOverIsStoredWhileItServes() {
        SimNode first = cluster.node(1);
        first.writeDelayNanos = 50 * World.MILLI;
        var moved = first.driver().transferLeader("pd2");
        cluster.run(20 * World.MILLI);
        assertTrue(first.serving());
        cluster.await(moved::isDone);
        cluster.await(() -> cluster.node(2).serving());
        assertEquals("handed over: transfer requested", history(3).get(0).cause());
    }

    @Test
    void aShutdownIsNotReportedAsACrash() {
        cluster.run(World.SECOND);
        Bytes note = cluster.keys().leaderTransfer();
        CompletableFuture<Boolean> noted =
                cluster.node(1).driver().stop().thenApply(done -> cluster.store.get(note) != null);
        cluster.await(noted::isDone);
        assertTrue(noted.join(), "the note is stored before the stop ends");
        cluster.raft.automatic = true;
        cluster.node(1).crash();
        cluster.await(() -> cluster.servingNode().isPresent());
        Election next = history((int) cluster.servingNode().orElseThrow().id).get(0);
        assertEquals(List.of("pd1", "stopped"), List.of(next.previous(), next.cause()));
    }

    @Test
    void aLeaderThatWinsAgainSaysWhyItHadSteppedDown() {
        cluster.run(World.SECOND);
        cluster.store.apply(Op.Delete.of(cluster.keys().leader()));
        cluster.await(() -> !cluster.node(1).serving());
        cluster.await(() -> cluster.node(1).serving());
        Election again = history(1).get(0);
        assertEquals("pd1", again.previous());
        assertEquals("leader key lost", again.cause());
        assertTrue(again.leaderlessMillis() >= 100, again.toString());
    }

    @Test
    void onlyTheLastOnesAreKept() {
        for (int i = 0; i < 60; i++) {
            cluster.run(100 * World.MILLI);
            cluster.store.apply(Op.Delete.of(cluster.keys().leader()));
            cluster.await(() -> !cluster.node(1).serving());
            cluster.await(() -> cluster.node(1).serving());
        }
        List<Election> all = history(2);
        assertEquals(50, all.size());
        assertTrue(all.get(0).atMillis() > all.get(49).atMillis());
    }

    @Test
    void malformedRecordsAreSkipped() {
        List<Election> before = history(2);
        cluster.store.apply(
                Op.Put.of(cluster.keys().election(1), Bytes.utf8("x\t1\tpd1\t\t0\t0\t0\tcause")));
        cluster.store.apply(Op.Put.of(cluster.keys().election(1_000), Bytes.utf8("junk")));
        assertEquals(1, before.size());
        assertEquals(before, history(2));
    }
}
