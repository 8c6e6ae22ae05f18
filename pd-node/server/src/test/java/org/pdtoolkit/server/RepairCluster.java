package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.pdtoolkit.server.TestNodes.url;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/**
 * Three complete nodes in this process, each started from its own configuration file. The tests
 * stop leaders, so the election timeout is the default, and every call waits for a leader.
 */
final class RepairCluster implements AutoCloseable {
    static final List<String> NAMES = List.of("pd1", "pd2", "pd3");

    /** The headers of every call, for an authentication token. */
    final Metadata headers = new Metadata();

    private final Path folder;
    private final Map<String, PdNode> running = new HashMap<>();

    /**
     * @param more lines to add to each configuration file
     */
    RepairCluster(Path folder, String scheme, String more) throws IOException {
        this.folder = folder;
        Map<String, String> peers = new TreeMap<>();
        NAMES.forEach(name -> peers.put(name, url(scheme)));
        String initial =
                NAMES.stream().map(n -> n + "=" + peers.get(n)).collect(Collectors.joining(","));
        for (String name : NAMES) {
            Files.writeString(
                    file(name),
                    """
                    name = "%s"
                    data-dir = "%s"
                    client-urls = "%s"
                    peer-urls = "%s"
                    initial-cluster = "%s"
                    etcd-only = true
                    strict-reconfig-check = false
                    %s
                    """
                            .formatted(
                                    name, data(name), url(scheme), peers.get(name), initial, more));
        }
        NAMES.forEach(this::start);
        Await.until(
                "the client URLs of all members",
                () -> members().stream().noneMatch(member -> member.getClientURLsCount() == 0));
    }

    Path file(String name) {
        return folder.resolve(name + ".toml");
    }

    Path data(String name) {
        return folder.resolve(name);
    }

    NodeConfig config(String name) {
        return TestNodes.load(List.of("--config=" + file(name)));
    }

    void start(String name) {
        running.put(name, PdNode.start(config(name), failure -> {}));
    }

    void stop(String name) {
        running.remove(name).close();
    }

    Tool.Result repair(String name, Object... more) {
        List<Object> words = new ArrayList<>(List.of("repair", data(name), "--config", file(name)));
        words.addAll(List.of(more));
        return Tool.run(words.toArray());
    }

    /** Calls a node, and retries after {@link TransientErrors} . */
    <T> T call(String name, Function<Channel, T> call) {
        NodeConfig config = config(name);
        return Await.success(
                "a response of " + name,
                () -> {
                    try (MemberConnections channels =
                            MemberDialer.ofClient(TlsSettings.toClientPorts(config))
                                    .connections("test")) {
                        return call.apply(
                                ClientInterceptors.intercept(
                                        channels.to(
                                                Destination.at(
                                                        config.clientUrls().get(0).toString())),
                                        MetadataUtils.newAttachHeadersInterceptor(headers)));
                    }
                },
                e -> TransientErrors.matches(e.toString()));
    }

    List<Member> members() {
        MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
        return call("pd1", to -> ClusterGrpc.newBlockingStub(to).memberList(request))
                .getMembersList();
    }

    Member member(String name) {
        String peer = config(name).peerUrls().get(0).toString();
        return members().stream()
                .filter(member -> member.getPeerURLsList().contains(peer))
                .findFirst()
                .orElseThrow();
    }

    void put(String key) {
        PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        call("pd1", to -> KVGrpc.newBlockingStub(to).put(request));
    }

    /** Starts a repaired node, and checks that it gets the key and the role under a new id. */
    void assertRejoins(String name, long oldId, boolean learner, String key) {
        start(name);
        Await.until(
                "the end of the repair of " + name,
                () -> !Files.exists(data(name).resolve(RepairState.FILE)));
        assertEquals(NAMES, members().stream().map(Member::getName).sorted().toList());
        assertEquals(learner, member(name).getIsLearner());
        assertNotEquals(oldId, member(name).getID());
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setSerializable(true)
                        .build();
        assertEquals(1, call(name, to -> KVGrpc.newBlockingStub(to).range(request)).getCount());
    }

    @Override
    public void close() {
        running.values().forEach(PdNode::close);
    }
}
