package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.tests.bench.FailoverBench;
import org.pdtoolkit.tests.bench.FailoverBench.Plan;

/**
 * What may happen to a cluster of three: restart, kill -9, pause, transfer, a member that was away
 * for long. Each test leaves all members running.
 */
@ParameterizedClass
@MethodSource("clusters")
class ClusterProcessTest {
    private static final Duration PATIENCE = Duration.ofSeconds(240);

    /** A member that misses {@link #WRITES_BEHIND} cannot catch up from the log. */
    private static final List<String> FLAGS =
            List.of("--snapshot-count=100", "--snapshot-catchup-entries=20");

    private static final int WRITES_BEHIND = 250;

    private static LocalCluster cluster;

    /** Also what {@link #start} gets. */
    @Parameter List<String> storages;

    /** Storage backend of each member: one kind, the other, and side by side. */
    static Stream<List<String>> clusters() {
        return Stream.of(
                List.of("file", "file", "file"),
                List.of("h2", "h2", "h2"),
                List.of("file", "h2", "file"));
    }

    @BeforeParameterizedClassInvocation
    static void start(List<String> storages, @TempDir Path directory) {
        cluster = new LocalCluster(storages, directory, FLAGS);
        cluster.start();
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        cluster.close();
    }

    @Test
    void itKeepsItsIdsThroughARestart() {
        StaticClusterTest.restart(cluster);
    }

    @Test
    void killedPausedAndMovedLeadersLoseNothingAndRepeatNothing() {
        requireNothingLost(FailoverBench.run(cluster, new Plan(3, 1, 2)));
    }

    @Test
    @Tag("long")
    void twentyKillsInARowLoseNothingAndRepeatNothing() {
        requireNothingLost(FailoverBench.run(cluster, new Plan(20, 5, 10)));
    }

    private static void requireNothingLost(FailoverBench.Result result) {
        assertEquals(List.of(), result.violations());
        assertEquals(List.of(), result.writesLost());
        assertTrue(result.writesAcknowledged() > 0, "no write was acknowledged");
    }

    @Test
    void aMemberThatFellFarBehindCatchesUpBySnapshot() {
        String leader = cluster.awaitLeader(PATIENCE);
        List<NodeProcess> others =
                cluster.nodes().stream().filter(node -> !node.name().equals(leader)).toList();
        NodeProcess behind = others.get(0);
        NodeProcess third = others.get(1);
        behind.kill();
        int snapshots = snapshots(behind);
        KvWriter writer = new KvWriter(cluster.endpoints()).start();
        LocalCluster.await("writes", PATIENCE, () -> writer.acknowledged() >= WRITES_BEHIND);
        writer.close();
        behind.start();
        LocalCluster.await("a snapshot installed", PATIENCE, () -> snapshots(behind) > snapshots);
        // With the third member gone, the one that was behind is needed for every write.
        third.kill();
        cluster.awaitLeader(PATIENCE);
        assertEquals(List.of(), writer.lost());
        third.start();
        cluster.awaitAll(PATIENCE);
    }

    private static int snapshots(NodeProcess node) {
        return node.output().split("snapshot installed", -1).length - 1;
    }
}
