package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.Member;

/** Bootstraps and restarts clusters with sizes other than three. */
@Tag("long")
class StaticClusterTest {

    @TempDir Path directory;

    /** Returns the storage backend of each member, for each cluster. */
    static Stream<List<String>> clusters() {
        return Stream.of(List.of("file"), List.of("h2"), List.of("h2", "file", "h2", "file", "h2"));
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void keepsItsIdsThroughARestart(List<String> storages) {
        try (ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(storages, directory))) {
            cluster.start();
            restart(cluster);
        }
    }

    /** Restarts all members: cluster and members must keep their ids, names and URLs. */
    static void restart(ProcessCluster cluster) {
        cluster.awaitLeader();
        Set<Member> before = published(cluster);
        long id = cluster.endpoints().clusterId();
        assertNotEquals(0, id);
        cluster.nodes().forEach(node -> assertEquals(0, node.stop(), node.output()));
        cluster.start();
        cluster.awaitLeader();
        assertEquals(before, published(cluster));
        assertEquals(id, cluster.endpoints().clusterId());
    }

    /** Returns the members once all have published their client URLs. */
    private static Set<Member> published(ProcessCluster cluster) {
        int size = cluster.nodes().size();
        String url = cluster.clientUrls().get(0);
        Set<Member> members = new HashSet<>();
        Await.until(
                "all members published",
                () -> {
                    members.clear();
                    cluster.endpoints()
                            .members(url)
                            .map(GetMembersResponse::getMembersList)
                            .ifPresent(members::addAll);
                    return members.size() == size
                            && members.stream().allMatch(m -> m.getClientUrlsCount() == 1);
                });
        return members;
    }
}
