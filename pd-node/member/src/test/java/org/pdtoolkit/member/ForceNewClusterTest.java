package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.member.start.ForcedCluster;

/**
 * Tests that force-new-cluster takes effect only once, and can be reused after a second quorum
 * loss.
 */
@Tag("slow")
class ForceNewClusterTest {
    @TempDir Path directory;

    private TestCluster cluster;

    /** Forces a new cluster on m1, adds m2, and stops both. */
    @BeforeEach
    void forceAndGrow() throws Exception {
        cluster = new TestCluster(directory, 1, 10_000);
        cluster.startAll();
        cluster.leader();
        cluster.stop("m1");
        NodeRuntime forced = cluster.force("m1");
        cluster.await(() -> TestCluster.leads(forced) && forced.ready().isDone());
        NodeRuntime joined =
                cluster.join(
                        "m2", TestCluster.get(forced.members().add(cluster.reserve("m2"), false)));
        cluster.await(() -> joined.ready().isDone());
        cluster.stop("m2");
        cluster.stop("m1");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertForcesAgain() throws Exception {
        NodeRuntime alone = cluster.force("m1");
        cluster.await(() -> TestCluster.leads(alone) && alone.consensus().members().size() == 1);
    }

    @Test
    void leftOnItKeepsMembersThatJoinedLater() throws Exception {
        NodeRuntime first = cluster.force("m1");
        NodeRuntime second = cluster.start("m2");
        TestCluster.put(cluster.leader(), "k", "v");
        assertEquals(2, first.consensus().members().size());
        assertEquals(2, second.consensus().members().size());
    }

    @Test
    void itActsAgainAfterAStartWithoutIt() throws Exception {
        cluster.start("m1");
        cluster.stop("m1");
        assertForcesAgain();
    }

    @Test
    void itActsAgainWhenTheMarkerIsDeleted() throws Exception {
        Files.delete(cluster.dataDir("m1").resolve(ForcedCluster.MARKER));
        assertForcesAgain();
    }
}
