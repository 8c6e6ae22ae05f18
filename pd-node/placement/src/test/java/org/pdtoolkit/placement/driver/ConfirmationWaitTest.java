package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.placement.sim.World.MILLI;
import static org.pdtoolkit.placement.sim.World.SECOND;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;

/** Tests the requests that reach a leader's driver just after its quorum deadline has passed. */
class ConfirmationWaitTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private final SimCluster cluster = SimCluster.serving();
    private final SimNode leader = cluster.node(1);
    private final Map<String, CompletableFuture<?>> requests = new TreeMap<>();

    @BeforeEach
    void sendRequestsToAnUnconfirmedLeader() {
        leader.cut = true;
        cluster.await(() -> !leader.serving());
        PlacementDriver driver = leader.driver();
        requests.put("write", driver.write(Op.Txn.when(List.of(), List.of(Op.Put.of(KEY, KEY)))));
        requests.put("ids", driver.allocateIds(1));
        requests.put("advance ids", driver.advanceIdsPast(1_000_000));
        requests.put("set priority", driver.setLeaderPriority("pd1", 1));
        requests.put("delete priority", driver.deleteLeaderPriority(2));
        requests.put("succession", driver.succession());
        requests.put("reset timestamp", driver.resetTimestamp(1, 0));
        cluster.run(20 * MILLI);
        requests.forEach((name, request) -> assertFalse(request.isDone(), name));
    }

    @Test
    void theyAreServedOnceAQuorumConfirmsTheLeader() {
        leader.cut = false;

        awaitResponses();

        requests.forEach((name, request) -> assertDoesNotThrow(() -> request.join(), name));
        assertNotNull(cluster.store.get(KEY));
    }

    @Test
    void withoutAQuorumTheyAreRefusedWithinASecond() {
        assertTrue(awaitResponses() <= SECOND);

        assertRefused();
    }

    @Test
    void theyAreNotServedInALaterTermOfTheSameMember() {
        cluster.run(300 * MILLI); // The voters' promises end.
        cluster.raft.elect(cluster.node(2));
        leader.cut = false;
        cluster.await(cluster.node(2)::serving);
        CompletableFuture<Void> back = cluster.node(2).driver().transferLeader("pd1");
        cluster.await(() -> back.isDone() && leader.serving());

        awaitResponses();

        assertRefused();
    }

    @Test
    void aMemberThatStopsRefusesThemAtOnce() {
        CompletableFuture<Void> unused = leader.driver().stop();

        assertTrue(awaitResponses() <= MILLI);

        assertRefused();
    }

    private long awaitResponses() {
        return cluster.await(() -> requests.values().stream().allMatch(CompletableFuture::isDone));
    }

    private void assertRefused() {
        requests.forEach((name, request) -> {
            Throwable cause =
                    assertThrows(CompletionException.class, request::join, name).getCause();
            assertEquals(PlacementError.NOT_LEADER, ((PlacementException) cause).error(), name);
        });
        assertNull(cluster.store.get(KEY));
    }
}
