package org.pdtoolkit.pdapi.grpc.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.pdapi.grpc.PdCallsOf;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.wire.pdpb.GetDCLocationInfoRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.SyncMaxTSRequest;
import org.pdtoolkit.wire.pdpb.SyncMaxTSResponse;

/** Tests the Local TSO RPCs between members, over a real port. */
class AllocatorCallsTest {
    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final Member leader = placement.leader.orElseThrow();
    private ScheduledExecutorService timer;
    private ClientPort port;
    private ManagedChannel channel;

    @BeforeEach
    void open() {
        timer = Executors.newSingleThreadScheduledExecutor();
        port =
                ClientPorts.open(
                        PdCallsOf.services(placement, 1, timer, new TsoCounters()).services(),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        channel = ClientPorts.channel(port);
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
        timer.shutdownNow();
    }

    private void serveDatacentres() {
        placement.allocators = Map.of("dc-1", placement.leader, "dc-2", Optional.empty());
        placement.heldHere = List.of("dc-1");
    }

    private Member here() {
        String url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
        return new Member(leader.id(), leader.name(), List.of(), List.of(url), false);
    }

    @Test
    void oneMemberAsksAnother() throws Exception {
        serveDatacentres();
        try (AllocatorClient client =
                new AllocatorClient(
                        MemberDialer.ofClient(Optional.empty()).connections("test"), leader.id())) {
            SyncResult passed = client.syncMaxTimestamp(here(), 5L << 40).get();
            assertEquals(new SyncResult(OptionalLong.of(1L << 40), List.of("dc-1")), passed);
            assertEquals(
                    new Registration(1, 5L << 40), client.registerAllocator(here(), "dc-1").get());
            ExecutionException unknown =
                    assertThrows(
                            ExecutionException.class,
                            () -> client.registerAllocator(here(), "dc-9").get());
            assertTrue(unknown.getMessage().contains("dc-location dc-9 is not found"));
        }
    }

    @Test
    void onlyThePdLeaderMovesTimestamps() {
        serveDatacentres();
        SyncMaxTSRequest request =
                SyncMaxTSRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setSenderId(7))
                        .build();
        StatusRuntimeException refused =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> PDGrpc.newBlockingStub(channel).syncMaxTS(request));
        assertEquals(Status.Code.FAILED_PRECONDITION, refused.getStatus().getCode());
        assertEquals(
                "mismatch leader id, need " + Long.toUnsignedString(leader.id()) + " but got 7",
                refused.getStatus().getDescription());
    }

    @Test
    void skipCheckOmitsTheLargestLocalTimestamp() {
        serveDatacentres();
        SyncMaxTSResponse answer =
                PDGrpc.newBlockingStub(channel)
                        .syncMaxTS(
                                SyncMaxTSRequest.newBuilder()
                                        .setHeader(
                                                RequestHeader.newBuilder().setSenderId(leader.id()))
                                        .setSkipCheck(true)
                                        .build());
        assertFalse(answer.hasMaxLocalTs());
        assertEquals(List.of("dc-1"), answer.getSyncedDcsList());
    }

    @Test
    void membersNameWhoServesEachDatacentre() {
        serveDatacentres();
        GetMembersResponse members =
                PDGrpc.newBlockingStub(channel).getMembers(GetMembersRequest.getDefaultInstance());
        assertEquals(2, members.getTsoAllocatorLeadersCount());
        assertEquals(leader.id(), members.getTsoAllocatorLeadersOrThrow("dc-1").getMemberId());
        // dc-2 has no holder, so a member with a URL stands in.
        assertEquals(
                leader.clientUrls(),
                members.getTsoAllocatorLeadersOrThrow("dc-2").getClientUrlsList());
    }

    /**
     * GetMembers must always name an allocator, because PD's Go client panics if its dc-location
     * has none.
     */
    @Test
    void getMembersReportsThePreviousHolderWhileAnAllocatorMoves() {
        serveDatacentres();
        PDGrpc.PDBlockingStub client = PDGrpc.newBlockingStub(channel);
        GetMembersResponse before = client.getMembers(GetMembersRequest.getDefaultInstance());
        placement.allocators = Map.of("dc-1", Optional.empty(), "dc-2", Optional.empty());
        GetMembersResponse moving = client.getMembers(GetMembersRequest.getDefaultInstance());
        assertEquals(before.getTsoAllocatorLeadersMap(), moving.getTsoAllocatorLeadersMap());
    }

    @Test
    void responsesAreEmptyWithoutLocalTso() {
        PDGrpc.PDBlockingStub client = PDGrpc.newBlockingStub(channel);
        assertEquals(
                placement.clusterId,
                client.syncMaxTS(SyncMaxTSRequest.getDefaultInstance()).getHeader().getClusterId());
        assertEquals(
                0,
                client.getDCLocationInfo(
                                GetDCLocationInfoRequest.newBuilder().setDcLocation("dc-1").build())
                        .getSuffix());
        assertEquals(
                0,
                client.getMembers(GetMembersRequest.getDefaultInstance())
                        .getTsoAllocatorLeadersCount());
    }
}
