package org.pdtoolkit.pdapi.grpc.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/** Tests when a follower asks a leader again that has refused the region sync. */
class RegionSyncClientTest {
    private final AtomicInteger streams = new AtomicInteger();
    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ClientPort port =
            ClientPorts.open(
                    List.of(new RefusingLeader()),
                    call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
    private final String url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
    private final MemberConnections channels =
            MemberDialer.ofClient(Optional.empty()).connections("test");
    private final RegionSyncClient follower =
            new RegionSyncClient(
                    placement, placement, null, new RegionSyncBuffer(), "pd1", List.of(), channels);

    @AfterEach
    void close() {
        follower.close();
        port.close();
    }

    @Test
    void aRefusedStreamIsOpenedAgainOnlyAfterTheBootstrap() {
        follow(2);

        assertEquals(1, streamsAfterTick(false));
        assertEquals(1, streamsAfterTick(false));
        assertEquals(2, streamsAfterTick(true));
        assertEquals(3, streamsAfterTick(true));
    }

    @Test
    void eachNewLeaderIsAsked() {
        follow(2);
        assertEquals(1, streamsAfterTick(false));

        follow(3);
        assertEquals(2, streamsAfterTick(false));
    }

    private void follow(long id) {
        placement.serving = false;
        placement.leader = Optional.of(new Member(id, "pd" + id, List.of(), List.of(url), false));
        awaitEarlierCalls();
    }

    private int streamsAfterTick(boolean bootstrapped) {
        follower.tick(bootstrapped);
        awaitEarlierCalls();
        return streams.get();
    }

    /** Makes a round trip. Both sides handle the calls of one connection in order. */
    private void awaitEarlierCalls() {
        assertEquals(
                GetMembersResponse.getDefaultInstance(),
                PDGrpc.newBlockingStub(channels.to(placement.leader.orElseThrow()))
                        .getMembers(GetMembersRequest.getDefaultInstance()));
    }

    private final class RefusingLeader extends PDGrpc.PDImplBase {
        @Override
        public StreamObserver<SyncRegionRequest> syncRegions(
                StreamObserver<SyncRegionResponse> client) {
            streams.incrementAndGet();
            return super.syncRegions(client);
        }

        @Override
        public void getMembers(
                GetMembersRequest request, StreamObserver<GetMembersResponse> client) {
            client.onNext(GetMembersResponse.getDefaultInstance());
            client.onCompleted();
        }
    }
}
