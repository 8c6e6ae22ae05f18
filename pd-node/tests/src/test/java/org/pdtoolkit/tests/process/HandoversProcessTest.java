package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.MoveLeaderRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;

/** Runs every planned handover on real members, through each API that can ask for it. */
@Tag("long")
class HandoversProcessTest {
    private static final String V1 = "/pd/api/v1";

    enum Way {
        TRANSFER("handed over: transfer requested"),
        RESIGNATION("handed over: resignation requested"),
        PRIORITY("handed over: leader priority 5 is higher than 0"),
        SIGTERM("stopped"),
        MOVE_LEADER("handed over: Raft leader transfer"),
        HTTP_REMOVAL_AT_LEADER("handed over: removal requested"),
        HTTP_REMOVAL_AT_FOLLOWER("handed over: removal requested"),
        GRPC_REMOVAL_AT_LEADER("handed over: removal requested"),
        GRPC_REMOVAL_AT_FOLLOWER("handed over: removal requested");

        private final String cause;

        Way(String cause) {
            this.cause = cause;
        }
    }

    @TempDir private Path directory;
    @AutoClose private ProcessCluster cluster;
    private PlainClient client;
    private String old;
    private String other;

    @BeforeEach
    void start() {
        // With this window, a successor that starts at its end is minutes ahead of the clock.
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of("file", "h2", "file"), directory)
                                .flags(
                                        "--tso-save-interval=10m",
                                        "--leader-priority-check-interval=1s",
                                        "--strict-reconfig-check=false",
                                        "--election-interval=3s"));
        cluster.start();
        client = new PlainClient(cluster);
        client.bootstrap();
        for (NodeProcess node : cluster.nodes()) {
            Await.until(
                    node.name() + " with the regions",
                    () ->
                            client.send(node.name(), "GET", "/pd/api/v2/ready", "")
                                    .startsWith("200"));
        }
        old = cluster.awaitLeader();
        other = old.equals("pd1") ? "pd2" : "pd1";
    }

    @ParameterizedTest
    @EnumSource
    void theTimestampsFollowTheClockAndTheReasonIsRecorded(Way way) {
        long last = physicalMillis(old);

        handOver(way);

        String next =
                Await.value(
                        "another leader",
                        () -> cluster.leader().orElse(old),
                        name -> !name.equals(old));
        long first = physicalMillis(next);
        assertTrue(first >= last && first < System.currentTimeMillis() + 1_000, "at " + first);
        Await.value(
                "the record of the election",
                () -> pdctl(next, "member history --jq .[0].cause"),
                cause -> cause.contains(way.cause));
        if (way.name().contains("REMOVAL")) {
            assertEquals(11, cluster.node(old).await(Await.SECONDS));
            Await.value(
                    "the result in the audit log",
                    () -> pdctl(next, "audit -o json").replaceAll("\\s", ""),
                    log -> log.matches(".*(MemberRemove|members/name)[^}]*\"status\":200.*"));
        }
    }

    private void handOver(Way way) {
        switch (way) {
            case TRANSFER -> send(other, "POST", "/leader/transfer/" + other, "");
            case RESIGNATION -> send(old, "POST", "/leader/resign", "");
            case PRIORITY -> send(old, "POST", "/members/name/" + other, "{\"leader-priority\":5}");
            case SIGTERM -> assertEquals(0, cluster.node(old).stop());
            case MOVE_LEADER ->
                    MaintenanceGrpc.newBlockingStub(channel(old))
                            .moveLeader(
                                    MoveLeaderRequest.newBuilder().setTargetID(id(other)).build());
            case HTTP_REMOVAL_AT_LEADER -> send(old, "DELETE", "/members/name/" + old, "");
            case HTTP_REMOVAL_AT_FOLLOWER -> send(other, "DELETE", "/members/name/" + old, "");
            case GRPC_REMOVAL_AT_LEADER -> removeAt(old);
            case GRPC_REMOVAL_AT_FOLLOWER -> removeAt(other);
        }
    }

    private void send(String member, String method, String path, String body) {
        String response = client.send(member, method, V1 + path, body);
        assertTrue(response.startsWith("200 "), response);
    }

    private void removeAt(String member) {
        assertEquals(
                2,
                ClusterGrpc.newBlockingStub(channel(member))
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(id(old)).build())
                        .getMembersCount());
    }

    private long id(String name) {
        return cluster.endpoints().awaitMembers(cluster.clientUrl(old)).getMembersList().stream()
                .filter(member -> member.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getMemberId();
    }

    private Channel channel(String member) {
        return cluster.endpoints().channel(cluster.clientUrl(member));
    }

    private long physicalMillis(String leader) {
        RequestHeader header =
                RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId()).build();
        return ClientCalls.blockingUnaryCall(
                        channel(leader),
                        PDGrpc.getTsoMethod(),
                        CallOptions.DEFAULT,
                        TsoRequest.newBuilder().setHeader(header).setCount(1).build())
                .getTimestamp()
                .getPhysical();
    }

    private String pdctl(String member, String line) {
        return Pdctl.inProcess(Map.of("PD_ADDR", cluster.clientUrl(member)), line).out();
    }
}
