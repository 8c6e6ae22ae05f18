package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.bench.FailoverBench;
import org.pdtoolkit.tests.bench.FailoverBench.Plan;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Tests a three-member cluster with restarts, kill -9, pauses, leader transfers and a member that
 * lags far behind. Each test leaves all members running.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterProcessTest {

    /**
     * Flags that keep the Raft log short, so that a member that misses {@link #WRITES_BEHIND}
     * writes needs a snapshot to catch up.
     */
    private static final List<String> FLAGS =
            List.of("--snapshot-count=100", "--snapshot-catchup-entries=20");

    private static final int WRITES_BEHIND = 250;

    @AutoClose private ProcessCluster cluster;

    /**
     * Returns the storage backend of each member. With mixed backends, the tests use each backend
     * as both leader and follower.
     */
    List<String> storages() {
        return List.of("file", "h2", "file");
    }

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = new ProcessCluster(ClusterSpec.of(storages(), directory).flags(FLAGS));
        cluster.start();
    }

    /**
     * Tests that the cluster and member ids survive a restart. {@link StaticClusterTest} does the
     * same for one and five members.
     */
    @Test
    @Tag("long")
    void itKeepsItsIdsThroughARestart() {
        StaticClusterTest.restart(cluster);
    }

    @Test
    void killedPausedAndMovedLeadersLoseNothingAndRepeatNothing() {
        requireNothingLost(FailoverBench.run(cluster, new Plan(3, 1, 2, this::rotateLeader)));
    }

    @Test
    @Tag("long")
    void twentyKillsInARowLoseNothingAndRepeatNothing() {
        requireNothingLost(FailoverBench.run(cluster, new Plan(20, 5, 10, killed -> {})));
    }

    /** Transfers leadership to the next member, so that every member is killed while it leads. */
    private void rotateLeader(int killed) {
        cluster.transferLeader(cluster.nodes().get(killed).name(), Await.LIMIT);
    }

    private static void requireNothingLost(FailoverBench.Result result) {
        assertEquals(List.of(), result.violations());
        assertEquals(List.of(), result.writesLost());
        assertTrue(result.writesAcknowledged() > 0, "no write was acknowledged");
    }

    @ParameterizedTest(name = "from {0} to {1}")
    @CsvSource({"pd1, pd2", "pd2, pd1"})
    void aMemberThatFellFarBehindCatchesUpBySnapshot(String leader, String follower) {
        cluster.transferLeader(leader, Await.LIMIT);
        NodeProcess behind = cluster.node(follower);
        NodeProcess third = cluster.node("pd3");

        behind.kill();
        int snapshots = snapshots(behind);
        KvWriter writer = new KvWriter(cluster.endpoints()).start();
        Await.until("writes", () -> writer.acknowledged() >= WRITES_BEHIND);
        writer.close();
        behind.start();
        Await.until("a snapshot installed", () -> snapshots(behind) > snapshots);
        // Kill the third member, so that every write needs the acknowledgement of the member that
        // has just caught up.
        third.kill();
        cluster.awaitLeader();
        assertEquals(List.of(), writer.lost());
        third.start();
        cluster.awaitAll(Await.LIMIT);
    }

    private static int snapshots(NodeProcess node) {
        return node.output().split("snapshot installed", -1).length - 1;
    }
}
