package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.placement.sim.World.MILLI;
import static org.pdtoolkit.placement.sim.World.SECOND;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.placement.election.PlannedHandover;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.tso.Timestamps;

/** Tests that every planned way to give up the leadership takes the same steps. */
class PlannedHandoverTest {
    enum Way {
        TRANSFER("handed over: transfer requested"),
        RESIGNATION("handed over: resignation requested"),
        PRIORITY("handed over: leader priority 5 is higher than 0"),
        STOP("stopped"),
        REMOVAL("handed over: removal requested"),
        MOVE_LEADER("handed over: Raft leader transfer");

        private final String cause;

        Way(String cause) {
            this.cause = cause;
        }

        CompletableFuture<Void> start(PlacementDriver leader) {
            return switch (this) {
                case TRANSFER -> leader.transferLeader("pd2");
                case RESIGNATION -> leader.resignLeader();
                case PRIORITY -> leader.setLeaderPriority("pd2", 5);
                case STOP -> leader.stop();
                case REMOVAL -> leader.beforeRemoval();
                case MOVE_LEADER -> leader.moveTo(leader.members().get(1));
            };
        }
    }

    private final SimCluster cluster = SimCluster.serving();
    private final PlacementDriver old = cluster.node(1).driver();
    private final SimNode next = cluster.node(2);

    /** Runs until the leader holds new writes back. A priority waits for its next check. */
    private void awaitDrain() {
        for (int i = 0; old.writes().tryEnter(); i++) {
            assertTrue(i < 20_000, "no handover has begun");
            old.writes().leave();
            cluster.run(10 * MILLI);
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesFinishTheClockContinuesAndTheReasonIsRecorded(Way way) {
        cluster.run(4 * SECOND + 300 * MILLI);
        assertTrue(old.writes().tryEnter());
        CompletableFuture<Void> done = way.start(old);
        awaitDrain();
        cluster.run(300 * MILLI);
        long last = old.allocateTimestamps(1);

        old.writes().leave();
        cluster.await(() -> done.isDone() && next.serving());

        done.join();
        assertFalse(cluster.node(1).serving());
        for (int step = 0; step < 40; step++) {
            long timestamp = next.driver().allocateTimestamps(1);
            long lead = Timestamps.physicalMillis(timestamp) - next.wall();
            assertTrue(timestamp > last && Math.abs(lead) <= 100, "leads the clock by " + lead);
            last = timestamp;
            cluster.run(100 * MILLI);
        }
        CompletableFuture<List<Election>> history = next.driver().elections();
        cluster.await(history::isDone);
        assertEquals(way.cause, history.join().get(0).cause());
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP", "MOVE_LEADER"})
    void aSuccessorThatIsNotReadyIsNotWaitedFor(Way way) {
        cluster.run(SECOND);
        next.behind = true;
        cluster.node(3).behind = true;

        CompletableFuture<Void> done = way.start(old);

        assertTrue(cluster.await(() -> done.isDone() && next.serving()) < SECOND);
    }

    @Test
    void aLeaderWithoutAReadySuccessorKeepsLeadingUntilItsRemoval() {
        cluster.run(SECOND);
        next.behind = true;
        cluster.node(3).behind = true;

        CompletableFuture<Void> done = old.beforeRemoval();

        assertTrue(cluster.await(done::isCompletedExceptionally) < SECOND);
        assertTrue(cluster.node(1).serving());
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSFER", "RESIGNATION", "REMOVAL", "MOVE_LEADER"})
    void aStopDuringAnotherHandoverEndsBoth(Way way) {
        cluster.run(SECOND);
        CompletableFuture<Void> first = way.start(old);
        CompletableFuture<Void> stop = old.stop();

        cluster.await(() -> first.isDone() && stop.isDone() && next.serving());

        assertFalse(cluster.node(1).serving());
    }

    @Test
    void aStopDoesNotWaitLongForWritesThatCannotCommit() {
        cluster.run(SECOND);
        cluster.node(1).writeDelayNanos = 60 * SECOND;

        CompletableFuture<Void> stop = old.stop();

        assertTrue(cluster.await(stop::isDone) <= (PlannedHandover.STOP_MILLIS + 100) * MILLI);
        assertFalse(cluster.node(1).serving());
    }
}
