package org.pdtoolkit.pdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.GetStoreRequest;
import org.pdtoolkit.wire.pdpb.GetStoreResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * Tests each {@link Access} level against each node state, with a call that has no checks of its
 * own.
 */
class AccessTest {
    private static final long CLUSTER = 7;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private ClientPort port;
    private ManagedChannel channel;
    private PdServices services;
    private volatile boolean quorumConfirms;

    @BeforeEach
    void bootstrap() {
        placement.clusterId = CLUSTER;
        placement.bootstrapped = true;
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
        services.close();
    }

    private void open(Access access) {
        open(table ->
                table.unary(
                        PDGrpc.getGetStoreMethod(),
                        access,
                        request -> GetStoreResponse.getDefaultInstance()));
    }

    private void open(PdCalls call) {
        services =
                new PdServices(
                        CallAdmission.of(placement, placement, this::confirm),
                        ScriptedPlacement.member(1).id(),
                        List.of(call),
                        MemberDialer.ofClient(Optional.empty()));
        port =
                ClientPorts.open(
                        services.services(),
                        request -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        channel = ClientPorts.channel(port);
    }

    /** Ends a call's wait for the leader's confirmation, on another thread as the timer does. */
    private CompletableFuture<Void> confirm() {
        return CompletableFuture.runAsync(() -> {
            if (placement.fenced && quorumConfirms) {
                placement.bootstrapped = true;
                placement.serving = true;
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ACCESS                   | WITHOUT_A_QUORUM
                    LEADER                   | not leader
                    BOOTSTRAPPED             | not leader
                    BOOTSTRAPPED_FIRST       | NOT_BOOTSTRAPPED
                    BOOTSTRAPPED_OR_FOLLOWER | not leader and follower handling not allowed
                    """)
    void aLeaderThatWasPausedAnswersWhenAQuorumConfirmsIt(Access access, String refusal) {
        open(access);
        Metadata forwarded = new Metadata();
        forwarded.put(Forwarding.HOST, ScriptedPlacement.member(1).clientUrls().get(0));
        for (Metadata metadata : List.of(new Metadata(), forwarded)) {
            placement.fenced = true;
            placement.serving = false;
            placement.bootstrapped = false;
            placement.leader = Optional.empty();
            quorumConfirms = false;
            assertEquals(refusal, answer(CLUSTER, metadata));
            quorumConfirms = true;
            assertEquals("OK", answer(CLUSTER, metadata));
        }
    }

    private String answer(long clusterId, Metadata metadata) {
        GetStoreRequest request =
                GetStoreRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(clusterId))
                        .build();
        try {
            GetStoreResponse response =
                    ClientCalls.blockingUnaryCall(
                            ClientInterceptors.intercept(
                                    channel, MetadataUtils.newAttachHeadersInterceptor(metadata)),
                            PDGrpc.getGetStoreMethod(),
                            CallOptions.DEFAULT,
                            request);
            assertEquals(placement.clusterId, response.getHeader().getClusterId());
            return response.getHeader().hasError()
                    ? response.getHeader().getError().getType().name()
                    : "OK";
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getDescription();
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
ACCESS                   | NODE            | FOR_THE_LEADER | FOR_ANYONE
ANY_MEMBER               | unstarted       | NOT_BOOTSTRAPPED | NOT_BOOTSTRAPPED
ANY_MEMBER               | follower        | OK | OK
LEADER                   | unstarted       | server not started | server not started
LEADER                   | follower        | not leader | not leader
LEADER                   | unbootstrapped  | OK | OK
BOOTSTRAPPED             | follower        | not leader | not leader
BOOTSTRAPPED             | unbootstrapped  | NOT_BOOTSTRAPPED | NOT_BOOTSTRAPPED
BOOTSTRAPPED             | leader          | OK | OK
BOOTSTRAPPED_FIRST       | follower        | NOT_BOOTSTRAPPED | NOT_BOOTSTRAPPED
BOOTSTRAPPED_FIRST       | leader          | OK | OK
BOOTSTRAPPED_OR_FOLLOWER | follower        | \
not leader and follower handling not allowed | OK
BOOTSTRAPPED_OR_FOLLOWER | unbootstrapped  | NOT_BOOTSTRAPPED | NOT_BOOTSTRAPPED
BOOTSTRAPPED_OR_FOLLOWER | leader          | OK | OK
""")
    void theNodeAnswersByItsState(
            Access access, String node, String forTheLeader, String forAnyone) {
        placement.clusterId = node.equals("unstarted") ? 0 : CLUSTER;
        placement.serving = node.equals("leader") || node.equals("unbootstrapped");
        // Only the leader regards the cluster as bootstrapped.
        placement.bootstrapped = node.equals("leader");
        open(access);
        assertEquals(forTheLeader, answer(CLUSTER, new Metadata()));
        Metadata followerAllowed = new Metadata();
        followerAllowed.put(PdChecks.ALLOW_FOLLOWER, "");
        assertEquals(forAnyone, answer(CLUSTER, followerAllowed));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ACCESS                   | SERVING | ANSWER
                    ANY_MEMBER               | true    | OK
                    LEADER                   | true    | mismatch cluster id, need 7 but got 8
                    LEADER                   | false   | not leader
                    BOOTSTRAPPED             | true    | mismatch cluster id, need 7 but got 8
                    BOOTSTRAPPED_FIRST       | true    | mismatch cluster id, need 7 but got 8
                    BOOTSTRAPPED_OR_FOLLOWER | true    | mismatch cluster id, need 7 but got 8
                    BOOTSTRAPPED_OR_FOLLOWER | false   | mismatch cluster id, need 7 but got 8
                    """)
    void theClusterIdIsCheckedAfterLeadership(Access access, boolean serving, String answer) {
        placement.serving = serving;
        open(access);
        Metadata followerAllowed = new Metadata();
        followerAllowed.put(PdChecks.ALLOW_FOLLOWER, "");
        assertEquals(answer, answer(CLUSTER + 1, followerAllowed));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ACCESS                   | ANSWER
                    LEADER                   | not leader
                    BOOTSTRAPPED             | not leader
                    BOOTSTRAPPED_FIRST       | NOT_BOOTSTRAPPED
                    BOOTSTRAPPED_OR_FOLLOWER | not leader
                    """)
    void callsThatMayBeForwardedAreRefusedWithoutALeader(Access access, String answer) {
        placement.serving = false;
        placement.bootstrapped = false;
        placement.leader = Optional.empty();
        open(access);
        Metadata named = new Metadata();
        named.put(Forwarding.HOST, "http://127.0.0.1:1");
        assertEquals(answer, answer(CLUSTER, named));
    }

    /** The method's row in the endpoint table decides that it is never forwarded. */
    @Test
    void callsThatAreNeverForwardedAreServedWithoutALeader() {
        placement.serving = false;
        placement.bootstrapped = false;
        placement.leader = Optional.empty();
        open(table ->
                table.unary(
                        PDGrpc.getGetMembersMethod(),
                        Access.ANY_MEMBER,
                        request -> GetMembersResponse.getDefaultInstance()));
        Metadata named = new Metadata();
        named.put(Forwarding.HOST, "http://127.0.0.1:1");

        GetMembersResponse response =
                PDGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(named))
                        .getMembers(GetMembersRequest.getDefaultInstance());

        assertEquals(
                ResponseHeader.newBuilder().setClusterId(CLUSTER).build(), response.getHeader());
    }
}
