package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/** The steps that the tests of {@code pd-node storage repair} share. */
final class Repairs {
    static final List<String> NAMES = List.of("pd1", "pd2", "pd3");

    private Repairs() {}

    /**
     * Starts three members, each from its own configuration file. The tests stop leaders, so the
     * election timeout is the default.
     */
    static EmbeddedCluster startCluster(Path folder, Optional<TlsFiles> tls, String... flags) {
        ClusterSpec spec =
                ClusterSpec.of(3, folder)
                        .flags("--etcd-only=true", "--strict-reconfig-check=false")
                        .flags(flags);
        EmbeddedCluster cluster = new EmbeddedCluster(spec, tls).fromFiles();
        cluster.start();
        Await.until(
                "the client URLs of all members",
                () ->
                        members(cluster).stream()
                                .noneMatch(member -> member.getClientURLsCount() == 0));
        return cluster;
    }

    static EmbeddedCluster startCluster(Path folder, String... flags) {
        return startCluster(folder, Optional.empty(), flags);
    }

    static Tool.Result repair(EmbeddedCluster cluster, String name, Object... more) {
        List<Object> words =
                new ArrayList<>(
                        List.of("repair", cluster.dataDir(name), "--config", cluster.file(name)));
        words.addAll(List.of(more));
        return Tool.run(words.toArray());
    }

    static List<Member> members(EmbeddedCluster cluster) {
        MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
        return cluster.rpc("pd1", to -> ClusterGrpc.newBlockingStub(to).memberList(request))
                .getMembersList();
    }

    static Member member(EmbeddedCluster cluster, String name) {
        String peer =
                EmbeddedCluster.load(List.of("--config=" + cluster.file(name)))
                        .peerUrls()
                        .get(0)
                        .toString();
        return members(cluster).stream()
                .filter(member -> member.getPeerURLsList().contains(peer))
                .findFirst()
                .orElseThrow();
    }

    static void put(EmbeddedCluster cluster, String key) {
        PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        cluster.rpc("pd1", to -> KVGrpc.newBlockingStub(to).put(request));
    }

    /** Starts a repaired node, and checks that it gets the key and the role under a new id. */
    static void assertRejoins(
            EmbeddedCluster cluster, String name, long oldId, boolean learner, String key) {
        cluster.start(name);
        Await.until(
                "the end of the repair of " + name,
                () -> !Files.exists(cluster.dataDir(name).resolve(RepairState.FILE)));
        assertEquals(NAMES, members(cluster).stream().map(Member::getName).sorted().toList());
        assertEquals(learner, member(cluster, name).getIsLearner());
        assertNotEquals(oldId, member(cluster, name).getID());
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setSerializable(true)
                        .build();
        assertEquals(
                1, cluster.rpc(name, to -> KVGrpc.newBlockingStub(to).range(request)).getCount());
    }
}
