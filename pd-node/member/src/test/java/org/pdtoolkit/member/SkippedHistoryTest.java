package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;

/** Tests a cluster with a member that skipped the history entry, as release 0.3.0 does. */
@Tag("slow")
class SkippedHistoryTest {
    @TempDir Path directory;

    @Test
    void allMembersAdoptTheDerivedHistoryAndANewOneCanJoin() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            TestCluster.put(cluster.leader(), "/pd/cluster_id", "12345678");
            for (NodeRuntime node : cluster.nodes()) {
                assertEquals("12345678", TestCluster.read(node, "/pd/cluster_id"));
            }
            List.of("m1", "m2", "m3").forEach(cluster::stop);
            try (Storage storage = StorageChoice.of("file").open(cluster.dataDir("m3"))) {
                Batch batch = new Batch();
                batch.delete(Space.META, Lineage.KEY);
                storage.ordered().commit(batch, storage.ordered().applied());
                storage.ordered().sync();
            }
            cluster.startAll();
            History derived = cluster.node("m3").history();
            assertEquals(History.Origin.UPGRADE, derived.origin());
            cluster.await(() ->
                    cluster.nodes().stream().allMatch(node -> node.history().equals(derived)));

            NodeRuntime joined =
                    cluster.join(
                            "m4",
                            TestCluster.get(
                                    cluster.leader().members().add(cluster.reserve("m4"), true)));
            cluster.await(() -> joined.ready().isDone());
            assertEquals(derived, joined.history());
        }
    }
}
