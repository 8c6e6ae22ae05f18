package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tests.sim.FailoverTest.Cluster;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** Blocks the "apply" and "cluster" threads in turn. An election timeout is ten ticks, or 0.5 s. */
@Tag("slow")
class StuckThreadTest {
    private static final int SEEDS = 5;
    private static final long WATCHDOG_MILLIS = 5_000;
    private static final ServerProcess.Observer IDLE =
            new ServerProcess.Observer() {
                @Override
                public void onCommand(Command command) {}

                @Override
                public void onRoutingChanged(ServerProcess leader, Region region) {}
            };

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "cluster"})
    void aStuckLeaderIsReplacedAndLeadsAgainOnlyAfterItRecovers(String thread) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            Node old = cluster.leader();
            double ticks = cluster.replaced((all, leader) -> leader.setBlocked(thread, true));
            assertTrue(ticks > 35 && ticks < 50, "seed " + seed + ": " + ticks);

            Node next = cluster.leader();
            run(cluster, 5);
            assertEquals(next.name, old.driver().leader().orElseThrow().name());
            assertFalse(old.driver().promoted());
            CompletableFuture<List<Election>> history = next.driver().elections();
            cluster.await(history::isDone);
            assertEquals(
                    "handed over: stuck thread " + thread + ", for 2 s",
                    history.join().get(0).cause());
            assertFalse(old.runtime().isAlive(WATCHDOG_MILLIS));
            assertTrue(next.runtime().isAlive(WATCHDOG_MILLIS));
            assertTrue(transfer(cluster, next, old).isCompletedExceptionally());

            // The stuck member votes, but lets the third one win.
            assertTrue(cluster.replaced((all, leader) -> leader.kill()) < 25, "seed " + seed);
            assertEquals(3, old.runtime().consensus().leaderChanges(), "seed " + seed);

            old.setBlocked(thread, false);
            run(cluster, 2);
            assertTrue(old.runtime().isAlive(WATCHDOG_MILLIS));
            transfer(cluster, cluster.leader(), old);
            cluster.await(old::serving);
        }
    }

    @ParameterizedTest
    @CsvSource({"apply, 1", "cluster, 1", "apply, 3", "cluster, 3"})
    void aLeaderStaysIfNoVoterWouldDoBetter(String thread, int size) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, size);
            Node leader = cluster.leader();
            long term = leader.runtime().consensus().term();
            leader.setBlocked(thread, true);
            cluster.world.runFor(500 * World.MILLI);
            cluster.nodes.forEach(node -> node.setBlocked(thread, true));
            run(cluster, 10);
            cluster.nodes.forEach(node -> node.setBlocked(thread, node == leader));
            run(cluster, 1);
            leader.setBlocked(thread, false);
            run(cluster, 2);

            assertTrue(leader.serving(), "seed " + seed);
            assertEquals(term, leader.runtime().consensus().term(), "seed " + seed);
        }
    }

    /** The healthy voter cannot win, so the stuck one has to pass its log on. */
    @ParameterizedTest
    @ValueSource(strings = {"apply", "cluster"})
    void aStuckVoterWithTheLongestLogDoesNotPreventAnElection(String thread) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            Node leader = cluster.leader();
            List<Node> others = cluster.nodes.stream().filter(node -> node != leader).toList();
            others.get(0).kill();
            others.get(1).setBlocked(thread, true);
            run(cluster, 5);
            leader.kill();
            others.get(0).start();

            cluster.await(others.get(0)::serving);
        }
    }

    @Test
    void aReplacedLeaderStopsSchedulingWithoutItsClusterThread() {
        Cluster cluster = new Cluster(1, 3);
        Map<Node, ServerProcess> processes = new HashMap<>();
        for (Node node : cluster.nodes) {
            node.wiring = () -> processes.put(node, new ServerProcess(cluster.world, node, IDLE));
            node.kill();
            node.start();
        }
        run(cluster, 5);
        ServerProcess old = processes.get(cluster.leader());
        BootstrapRequest.Builder request = BootstrapRequest.newBuilder();
        request.getHeaderBuilder().setClusterId(old.driver.clusterId());
        request.getStoreBuilder().setId(1).setAddress("tikv1");
        request.getRegionBuilder().setId(2).addPeersBuilder().setId(3).setStoreId(1);
        old.call(PDGrpc.getBootstrapMethod(), BootstrapResponse.class, request.build());
        run(cluster, 1);
        assertTrue(schedules(cluster, old));

        cluster.replaced((all, leader) -> leader.setBlocked("cluster", true));
        run(cluster, 1);

        assertFalse(schedules(cluster, old));
        assertTrue(schedules(cluster, processes.get(cluster.leader())));
    }

    private static boolean schedules(Cluster cluster, ServerProcess process) {
        CompletableFuture<Boolean> running = process.cluster.query(scheduling -> true);
        cluster.await(running::isDone);
        return !running.isCompletedExceptionally();
    }

    @Test
    void aPauseOfTheWholeProcessIsNoStall() {
        Cluster cluster = new Cluster(1, 3);
        cluster.nodes.forEach(node -> node.pause(10 * World.SECOND));
        cluster.world.afterEvent(() -> {
            for (Node node : cluster.nodes) {
                cluster.world.check(!node.runtime().consensus().isSlow(), "slow");
            }
        });
        run(cluster, 12);
    }

    private static void run(Cluster cluster, int seconds) {
        cluster.world.runFor(seconds * World.SECOND);
        cluster.world.throwViolation();
    }

    private static CompletableFuture<Void> transfer(Cluster cluster, Node from, Node to) {
        CompletableFuture<Void> done = from.driver().transferLeader(to.name);
        cluster.await(done::isDone);
        return done;
    }
}
