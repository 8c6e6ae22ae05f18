package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Succession;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;

/** Tests which member a planned change of leader chooses, and when. */
class SuccessorTest {
    private static final long SECOND = World.SECOND;

    private static SimCluster bootstrapped(long seed, int members) {
        SimCluster cluster = new SimCluster(seed, members);
        cluster.raft.automatic = false;
        cluster.raft.elect(cluster.node(1));
        cluster.await(cluster.node(1)::serving);
        cluster.raft.automatic = true;
        Bytes any = Bytes.utf8("any");
        finish(cluster, leader(cluster).driver().bootstrap(any, 1, any, 2, any));
        cluster.run(SECOND);
        return cluster;
    }

    private static SimNode leader(SimCluster cluster) {
        cluster.await(() -> cluster.servingNode().isPresent());
        return cluster.servingNode().orElseThrow();
    }

    private static void finish(SimCluster cluster, CompletableFuture<?> call) {
        cluster.await(call::isDone);
        call.join();
    }

    @Test
    void aResignationChoosesTheHighestPriorityAmongTheReadyMembers() {
        for (long seed = 1; seed <= 60; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimCluster cluster = bootstrapped(seed, 5);
            SimNode old = leader(cluster);
            List<SimNode> others = cluster.nodes.stream().filter(node -> node != old).toList();
            SimNode surelyReady = others.get(random.nextInt(others.size()));
            Map<SimNode, Integer> ready = new HashMap<>();
            for (SimNode node : others) {
                int priority = random.nextInt(-2, 3);
                finish(cluster, old.driver().setLeaderPriority(node.name, priority));
                node.behind = node != surelyReady && random.nextInt(4) == 0;
                node.lacksRegions = node != surelyReady && random.nextInt(4) == 0;
                if (!node.behind && !node.lacksRegions) {
                    ready.put(node, priority);
                }
            }

            finish(cluster, old.driver().resignLeader());

            assertEquals(
                    Collections.max(ready.values()), ready.get(leader(cluster)), "seed " + seed);
        }
    }

    @Test
    void aTransferWaitsForTheRegionsWhileTheLeaderServes() {
        SimCluster cluster = bootstrapped(1, 3);
        cluster.node(2).lacksRegions = true;

        CompletableFuture<Void> transfer = cluster.node(1).driver().transferLeader("pd2");
        cluster.run(10 * SECOND);
        assertFalse(transfer.isDone());
        assertTrue(cluster.node(1).serving());

        cluster.node(2).lacksRegions = false;
        finish(cluster, transfer);
        assertEquals(cluster.node(2), leader(cluster));
    }

    @Test
    void theWaitEndsAndLeavesNothingBehind() {
        SimCluster cluster = bootstrapped(1, 3);
        cluster.node(2).lacksRegions = true;
        cluster.node(3).behind = true;

        CompletableFuture<Void> replaced = cluster.node(1).driver().transferLeader("pd3");
        CompletableFuture<Void> resigned = cluster.node(1).driver().resignLeader();
        cluster.run(26 * SECOND);

        assertTrue(replaced.isCompletedExceptionally());
        String message = assertThrows(CompletionException.class, resigned::join).getMessage();
        assertTrue(message.contains("pd2 has not received the leader's regions"), message);
        cluster.node(2).lacksRegions = false;
        cluster.node(3).behind = false;
        cluster.run(5 * SECOND);
        assertTrue(cluster.node(1).serving());
        assertTrue(cluster.node(1).driver().writes().tryEnter());
    }

    @Test
    void readinessDelaysNoFailoverButAPriorityWaitsForIt() {
        SimCluster cluster = bootstrapped(1, 3);
        cluster.node(2).lacksRegions = true;
        cluster.node(3).lacksRegions = true;
        finish(cluster, cluster.node(1).driver().setLeaderPriority("pd3", 9));
        cluster.run(130 * SECOND);
        assertTrue(cluster.node(1).serving());

        cluster.node(1).crash();
        cluster.run(5 * SECOND);
        assertTrue(cluster.servingNode().isPresent());
    }

    @Test
    void aTransferLetsAWriteFinishButNotForEver() {
        SimCluster cluster = bootstrapped(1, 3);
        WriteDrain writes = cluster.node(1).driver().writes();
        assertTrue(writes.tryEnter());

        CompletableFuture<Void> transfer = cluster.node(1).driver().transferLeader("pd2");
        cluster.run(SECOND / 2);
        assertTrue(cluster.node(1).serving());
        assertFalse(writes.tryEnter());

        finish(cluster, transfer);
        assertTrue(writes.tryEnter());
    }

    @Test
    void aPreferredMemberThatKeepsFailingWaitsLongerEachTime() {
        SimCluster cluster = bootstrapped(1, 3);
        SimNode preferred = cluster.node(3);
        finish(cluster, cluster.node(1).driver().setLeaderPriority("pd3", 9));
        List<Long> minutes = new ArrayList<>();
        for (int failures = 0; failures < 5; failures++) {
            long waited = 0;
            for (; !preferred.serving(); waited++) {
                cluster.run(5 * SECOND);
            }
            minutes.add(waited * 5 / 60);
            preferred.crash();
            cluster.run(5 * SECOND);
            preferred.restart();
        }

        assertTrue(minutes.get(1) <= 1, minutes.toString());
        for (int failures = 2; failures < 5; failures++) {
            long least = (1L << (failures - 1)) - 1;
            long waited = minutes.get(failures);
            assertTrue(waited >= least && waited <= least + 2, minutes.toString());
        }
        CompletableFuture<Succession> state = leader(cluster).driver().succession();
        finish(cluster, state);
        assertEquals(5, state.join().candidates().get(0).failures());
    }
}
