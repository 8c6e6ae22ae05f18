package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.Repairs.members;
import static org.pdtoolkit.server.Repairs.put;
import static org.pdtoolkit.server.Repairs.startCluster;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.SnapshotRequest;
import org.pdtoolkit.wire.etcdserverpb.SnapshotResponse;

/** Tests that the quorum of an empty cluster keeps no client from a damaged member's data. */
@Tag("slow")
class OnlyCopyTest {
    private static final Pattern MEMBER_LISTS =
            Pattern.compile("(?m)^grpc_server_handled_total.*\"OK\".*\"MemberList\".* (\\d+)");

    @TempDir private Path folder;

    @Test
    void anyClientSavesItBesideAClusterThatWasBootstrappedAgain() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            put(cluster, "precious");
            members(cluster);

            List<String> others = List.of("pd2", "pd3");
            for (String name : others) {
                cluster.stop(name);
                Files.move(cluster.dataDir(name), folder.resolve("lost-" + name));
            }
            Files.move(cluster.dataDir("pd1"), folder.resolve("lost-pd1"));
            Await.until("the damage", () -> get(cluster, "pd1", "/health").contains("DAMAGED"));
            others.forEach(cluster::start);
            PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("new")).build();
            cluster.rpc("pd2", to -> KVGrpc.newBlockingStub(to).put(put));
            long before = memberLists(cluster);
            Await.until("the damaged member's probes", () -> memberLists(cluster) >= before + 3);

            String snapshot =
                    cluster.rpc(
                            "pd1",
                            to ->
                                    text(
                                            MaintenanceGrpc.newBlockingStub(to)
                                                    .snapshot(
                                                            SnapshotRequest.getDefaultInstance())));

            assertTrue(snapshot.contains("precious"));
        }
    }

    private static String text(Iterator<SnapshotResponse> parts) {
        StringBuilder text = new StringBuilder();
        parts.forEachRemaining(part -> text.append(part.getBlob().toStringUtf8()));
        return text.toString();
    }

    private static long memberLists(EmbeddedCluster cluster) {
        Matcher count = MEMBER_LISTS.matcher(get(cluster, "pd2", "/metrics"));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    private static String get(EmbeddedCluster cluster, String name, String path) {
        return TestHttp.plain().get(cluster.clientUrl(name) + path).body();
    }
}
