package org.pdtoolkit.pdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.pdpb.GetClusterInfoRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Tests the responses that clients get during a leader change. */
class LeaderChangeTest {
    private static final Duration FOREVER = Duration.ofHours(1);

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Set<Long> disconnected = ConcurrentHashMap.newKeySet();
    private final LeaderChange change = waiting(FOREVER, FOREVER);
    private final ClientPort port =
            ClientPorts.open(
                    PdCallsOf.services(placement, 1, timer, new TsoCounters(), change).services(),
                    call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
    private final ManagedChannel channel = ClientPorts.channel(port);

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
        timer.shutdownNow();
    }

    private LeaderChange waiting(Duration wait, Duration waitAfterExit) {
        return new LeaderChange(placement, timer, disconnected::contains, wait, waitAfterExit);
    }

    private void disconnect(int id) {
        disconnected.add(ScriptedPlacement.member(id).id());
    }

    /** Waits until the timer has run the tasks that are due. */
    private void awaitTimer() throws Exception {
        timer.submit(() -> {}).get();
    }

    private void loseLeader() {
        change.poll();
        placement.serving = false;
        placement.leader = Optional.empty();
    }

    private void elect(int id) {
        placement.serving = id == 1;
        placement.leader = Optional.of(ScriptedPlacement.member(id));
        placement.raftLeader = placement.leader;
        change.poll();
    }

    /**
     * Waits until the server has received the earlier calls; it handles the calls of one connection
     * in order.
     */
    private void awaitCallsBefore() {
        assertEquals(
                1,
                PDGrpc.newBlockingStub(channel)
                        .getClusterInfo(GetClusterInfoRequest.getDefaultInstance())
                        .getServiceModesCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientIsToldTheNextLeaderNotNoneOrTheLast(boolean keyStillThere) throws Exception {
        awaitCallsBefore();
        loseLeader();
        placement.raftLeader = Optional.of(ScriptedPlacement.member(2));
        if (keyStillThere) {
            placement.leader = Optional.of(ScriptedPlacement.member(3));
        }
        Future<GetMembersResponse> answer =
                PDGrpc.newFutureStub(channel).getMembers(GetMembersRequest.getDefaultInstance());
        awaitCallsBefore();

        elect(2);

        assertEquals(ScriptedPlacement.member(2).id(), answer.get().getLeader().getMemberId());
    }

    @Test
    void aClientIsToldTheNextLeaderNotOneThatHasExited() throws Exception {
        awaitCallsBefore();
        elect(3);
        disconnect(3);
        Future<GetMembersResponse> answer =
                PDGrpc.newFutureStub(channel).getMembers(GetMembersRequest.getDefaultInstance());
        awaitCallsBefore();

        elect(2);

        assertEquals(ScriptedPlacement.member(2).id(), answer.get().getLeader().getMemberId());
    }

    @Test
    void afterTheLeadersExitRequestsAreHeldThroughTheElection() throws Exception {
        LeaderChange follower = waiting(Duration.ZERO, FOREVER);
        elect(3);
        follower.poll();
        disconnect(3);
        CompletableFuture<Void> held = follower.awaitLeader();

        follower.poll();
        placement.leader = Optional.empty();
        placement.raftLeader = Optional.empty();
        follower.poll();
        awaitTimer();
        assertFalse(held.isDone());
        assertFalse(follower.awaitLeader().isDone());

        elect(2);
        follower.poll();
        awaitTimer();
        assertTrue(held.isDone());
    }

    @Test
    void heldRequestsAreReleasedWhenTheSameLeaderIsConnectedAgain() throws Exception {
        elect(3);
        disconnect(3);
        CompletableFuture<Void> held = change.awaitLeader();
        assertFalse(held.isDone());

        disconnected.clear();
        change.poll();

        awaitTimer();
        assertTrue(held.isDone());
    }

    @Test
    void aLeaderThatStaysDisconnectedDelaysOnlyTheFirstClients() {
        LeaderChange follower = waiting(FOREVER, Duration.ZERO);
        elect(3);
        follower.poll();
        disconnect(3);

        follower.awaitLeader().join();
        follower.poll();

        assertTrue(follower.awaitLeader().isDone());
    }

    @Test
    void aDisconnectedFollowerDelaysNoClient() {
        elect(3);
        disconnect(2);

        assertTrue(change.awaitLeader().isDone());
    }

    @Test
    void theNewLeaderServesHeldRequests() throws Exception {
        Future<TsoResponse> answer = askWithoutLeader();

        elect(1);

        assertEquals(1, answer.get().getCount());
    }

    @Test
    void requestsAreHeldWhileTheRaftLeaderTakesOver() throws Exception {
        LeaderChange brief = waiting(Duration.ZERO, FOREVER);
        brief.poll();
        loseLeader();
        CompletableFuture<Void> held = brief.awaitLeader();
        awaitTimer();
        awaitTimer();
        assertFalse(held.isDone());
        elect(1);
        brief.poll();
        held.get();
    }

    @Test
    void aRestartedMemberHoldsTimestampRequestsUntilItServes() throws Exception {
        long clusterId = placement.clusterId;
        placement.clusterId = 0;
        placement.serving = false;
        placement.leader = Optional.empty();
        change.expectLeader();
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).tso();
        assertTrue(stream.write(request(clusterId)));
        assertTrue(
                PDGrpc.newBlockingStub(channel)
                        .getClusterInfo(GetClusterInfoRequest.getDefaultInstance())
                        .getHeader()
                        .hasError());
        placement.clusterId = clusterId;
        elect(1);
        assertEquals(1, stream.read().getCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHeldRequestIsRelayedToTheNewLeaderOnce(boolean leaderServes) throws Exception {
        ScriptedPlacement next = new ScriptedPlacement();
        next.timestampSource =
                count -> {
                    if (!leaderServes) {
                        throw new PlacementException(PlacementError.NOT_LEADER, "not leader");
                    }
                    return 7;
                };
        try (ClientPort other =
                ClientPorts.open(
                        PdCallsOf.services(
                                        next,
                                        2,
                                        timer,
                                        new TsoCounters(),
                                        new LeaderChange(next, timer, id -> false, Duration.ZERO))
                                .services(),
                        call -> new CompletableFuture<>())) {
            Future<TsoResponse> answer = askWithoutLeader();
            electAt(other);
            if (leaderServes) {
                assertEquals(7, answer.get().getTimestamp().getLogical());
            } else {
                assertNotLeader(assertThrows(ExecutionException.class, answer::get));
            }
        }
    }

    @Test
    void anIdleStreamEndsWhenTheSuccessorIsKnown() throws Exception {
        change.poll();
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).tso();
        assertTrue(stream.write(request(placement.clusterId)));
        assertEquals(1, stream.read().getCount());
        elect(2);
        assertNotLeader(assertThrows(StatusException.class, stream::read));
    }

    @Test
    void aFollowerRejectsANewStream() throws Exception {
        elect(2);
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).tso();
        assertTrue(stream.write(request(placement.clusterId)));
        assertNotLeader(assertThrows(StatusException.class, stream::read));
    }

    private void electAt(ClientPort leader) {
        placement.leader =
                Optional.of(
                        new Member(
                                2,
                                "pd2",
                                List.of(),
                                List.of("http://127.0.0.1:" + leader.addresses().get(0).getPort()),
                                false));
        placement.raftLeader = placement.leader;
        change.poll();
    }

    private static void assertNotLeader(Exception refusal) {
        assertTrue(refusal.getMessage().contains("not leader"), refusal.getMessage());
    }

    private static TsoRequest request(long clusterId) {
        return TsoRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setClusterId(clusterId))
                .setCount(1)
                .build();
    }

    private Future<TsoResponse> askWithoutLeader() {
        awaitCallsBefore();
        loseLeader();
        TsoRequest request = request(placement.clusterId);
        Future<TsoResponse> answer =
                ClientCalls.futureUnaryCall(
                        channel.newCall(PDGrpc.getTsoMethod(), CallOptions.DEFAULT), request);
        awaitCallsBefore();
        assertFalse(answer.isDone());
        return answer;
    }

    @Test
    void withoutAQuorumOnlyTheFirstClientsWait() {
        LeaderChange brief = waiting(Duration.ZERO, FOREVER);
        brief.poll();
        loseLeader();
        placement.raftLeader = Optional.empty();
        brief.awaitLeader().join();

        assertTrue(brief.awaitLeader().isDone());
    }

    @Test
    void aMemberThatNeverHadALeaderAnswersAtOnce() {
        placement.leader = Optional.empty();

        assertTrue(change.awaitLeader().isDone());
    }

    @Test
    void aRequestThatWaitsBeforeATransferIsAnnouncedIsReleasedWithTheOthers() throws Exception {
        loseLeader();
        CompletableFuture<Void> early = change.awaitLeader();
        change.expectLeader();
        CompletableFuture<Void> late = change.awaitLeader();
        assertFalse(early.isDone());
        elect(2);
        awaitTimer();
        assertTrue(early.isDone() && late.isDone());
    }
}
