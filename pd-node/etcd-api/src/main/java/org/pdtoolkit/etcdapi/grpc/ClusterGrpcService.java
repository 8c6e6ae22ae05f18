package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.etcdapi.grpc.LeaderCalls.FirstResponse;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.wire.JoinFields;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberAddResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberPromoteRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberPromoteResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberUpdateRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberUpdateResponse;

/**
 * Implements {@code etcdserverpb.Cluster}: listing and changing members. Source: etcd's {@code
 * v3rpc/member.go}.
 */
final class ClusterGrpcService extends ClusterGrpc.ClusterImplBase {
    /** Longer than a handover, and shorter than etcdctl's timeout. */
    private static final int LEADER_SECONDS_MAX = 3;

    private final MemberChanges members;
    private final Consensus consensus;
    private final LeaderCalls toLeader;
    private final ResponseHeaders headers;

    ClusterGrpcService(
            MemberChanges members,
            Consensus consensus,
            LeaderCalls toLeader,
            ResponseHeaders headers) {
        this.consensus = consensus;
        this.toLeader = toLeader;
        this.members = members;
        this.headers = headers;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
        EtcdResponses.send(
                client,
                () -> members.list(request.getLinearizable()),
                list ->
                        MemberListResponse.newBuilder()
                                .setHeader(headers.withoutRevision())
                                .addAllMembers(members(list))
                                .build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
        EtcdResponses.send(
                client,
                () -> add(request),
                changed ->
                        MemberAddResponse.newBuilder()
                                .setHeader(headers.withoutRevision())
                                .setMember(member(changed.member()))
                                .addAllMembers(members(changed.members()))
                                .build());
    }

    private CompletableFuture<MemberChanges.Changed> add(MemberAddRequest request) {
        List<String> urls = request.getPeerURLsList();
        Optional<JoinFields> join = JoinFields.of(request);
        return join.isPresent()
                ? members.join(new JoinRequest(join.get().name(), urls, join.get().previousId()))
                : members.add(urls, request.getIsLearner());
    }

    @Override
    public void memberRemove(
            MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
        Executor caller = Context.current().fixedContextExecutor(Runnable::run);
        EtcdResponses.send(
                client,
                () ->
                        members.handOverBeforeRemoval(request.getID())
                                .thenComposeAsync(handedOver -> remove(request), caller),
                response -> response.toBuilder().setHeader(headers.withoutRevision()).build());
    }

    /**
     * Asks the leader first: it may have to hand over, it knows which members respond, and a member
     * that removes itself could not audit the result. If the leader declines for another reason
     * than the cluster's health, such as having handed over, this member proposes the removal.
     */
    private CompletableFuture<MemberRemoveResponse> remove(MemberRemoveRequest request) {
        long id = request.getID();
        long leader = consensus.leaderId();
        if (leader != consensus.memberId() && ForwardedCallInterceptor.isForwarded()) {
            return CompletableFuture.failedFuture(new KvException(KvError.NOT_LEADER));
        }
        if (!members.plansHandovers()) {
            return removeHere(id);
        }
        return toLeader.otherLeader()
                .map(channel ->
                        removeAt(channel, request).exceptionallyCompose(e -> afterRefusal(id, e)))
                .orElseGet(() -> removeHere(id));
    }

    private CompletableFuture<MemberRemoveResponse> afterRefusal(long id, Throwable failure) {
        KvException unhealthy = new KvException(KvError.UNHEALTHY);
        String text = EtcdErrors.status(unhealthy).getDescription();
        return text.equals(Status.fromThrowable(failure).getDescription())
                ? CompletableFuture.failedFuture(unhealthy)
                : removeHere(id);
    }

    private static CompletableFuture<MemberRemoveResponse> removeAt(
            Channel leader, MemberRemoveRequest request) {
        FirstResponse<MemberRemoveResponse> response = new FirstResponse<>();
        ClusterGrpc.newStub(leader)
                .withDeadlineAfter(LEADER_SECONDS_MAX, TimeUnit.SECONDS)
                .withInterceptors(ForwardedCallInterceptor.mark())
                .memberRemove(request, response);
        return response.future();
    }

    private CompletableFuture<MemberRemoveResponse> removeHere(long id) {
        return members.remove(id)
                .thenApply(changed ->
                        MemberRemoveResponse.newBuilder()
                                .addAllMembers(members(changed.members()))
                                .build());
    }

    @Override
    public void memberUpdate(
            MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
        EtcdResponses.send(
                client,
                () -> members.update(request.getID(), request.getPeerURLsList()),
                changed ->
                        MemberUpdateResponse.newBuilder()
                                .setHeader(headers.withoutRevision())
                                .addAllMembers(members(changed.members()))
                                .build());
    }

    @Override
    public void memberPromote(
            MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
        EtcdResponses.send(
                client,
                () -> members.promote(request.getID()),
                changed ->
                        MemberPromoteResponse.newBuilder()
                                .setHeader(headers.withoutRevision())
                                .addAllMembers(members(changed.members()))
                                .build());
    }

    private static List<Member> members(List<org.pdtoolkit.kv.group.Member> list) {
        return list.stream().map(ClusterGrpcService::member).toList();
    }

    private static Member member(org.pdtoolkit.kv.group.Member member) {
        return Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.learner())
                .build();
    }
}
