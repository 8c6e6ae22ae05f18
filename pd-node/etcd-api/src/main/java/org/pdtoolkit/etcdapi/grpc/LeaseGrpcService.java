package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pdtoolkit.etcdapi.grpc.LeaderCalls.FirstResponse;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantResponse;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveResponse;
import org.pdtoolkit.wire.etcdserverpb.LeaseLeasesRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseLeasesResponse;
import org.pdtoolkit.wire.etcdserverpb.LeaseRevokeRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseRevokeResponse;
import org.pdtoolkit.wire.etcdserverpb.LeaseStatus;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveResponse;

/**
 * Implements {@code etcdserverpb.Lease}. Only the leader tracks lease expiry, so keep-alive and
 * time-to-live requests are forwarded to it with the caller's token.
 *
 * <p>Source: etcd's {@code v3rpc/lease.go}.
 */
final class LeaseGrpcService extends LeaseGrpc.LeaseImplBase {
    /**
     * Deadline for a call forwarded to the leader. The leader times out requests itself, so this
     * matters only if the leader is unresponsive.
     */
    private static final int FORWARD_SECONDS_MAX = 3;

    private final EtcdKv kv;
    private final LeaderCalls leader;
    private final ResponseHeaders headers;

    LeaseGrpcService(EtcdKv kv, LeaderCalls leader, ResponseHeaders headers) {
        this.kv = kv;
        this.leader = leader;
        this.headers = headers;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.leaseGrant(request.getID(), request.getTTL()),
                lease ->
                        LeaseGrantResponse.newBuilder()
                                .setHeader(headers.at(lease.revision()))
                                .setID(lease.id())
                                .setTTL(lease.ttl())
                                .build());
    }

    @Override
    public void leaseRevoke(
            LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.leaseRevoke(request.getID()),
                lease ->
                        LeaseRevokeResponse.newBuilder()
                                .setHeader(headers.at(lease.revision()))
                                .build());
    }

    @Override
    public void leaseTimeToLive(
            LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> client) {
        Context caller = Context.current();
        EtcdKv mine = kv.as(CallIdentity.of(caller));
        EtcdResponses.send(
                client,
                () ->
                        leader.call(
                                () ->
                                        confirmingAbsence(
                                                        () ->
                                                                mine.leaseTimeToLive(
                                                                        request.getID(),
                                                                        request.getKeys()),
                                                        status -> status.grantedTtl() == 0)
                                                .thenApply(LeaseGrpcService::response),
                                channel -> forward(caller, channel, request)),
                answer -> answer.toBuilder().setHeader(headers.at(kv.revision())).build());
    }

    private static LeaseTimeToLiveResponse response(EtcdKv.LeaseStatus status) {
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder()
                        .setID(status.id())
                        .setTTL(status.ttl())
                        .setGrantedTTL(status.grantedTtl());
        status.keys().forEach(key -> response.addKeys(KvResponses.bytes(key)));
        return response.build();
    }

    @Override
    public void leaseLeases(
            LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
        EtcdResponses.send(
                client,
                () -> CompletableFuture.completedFuture(kv.leases()),
                ids -> {
                    LeaseLeasesResponse.Builder response =
                            LeaseLeasesResponse.newBuilder().setHeader(headers.at(kv.revision()));
                    ids.forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
                    return response.build();
                });
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
            StreamObserver<LeaseKeepAliveResponse> client) {
        return new KeepAliveStream((ServerCallStreamObserver<LeaseKeepAliveResponse>) client);
    }

    /** Renews a lease and returns its TTL in seconds, or 0 if the lease does not exist. */
    CompletableFuture<Long> renew(Context caller, long id) {
        LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        EtcdKv mine = kv.as(CallIdentity.of(caller));
        return leader.call(
                () ->
                        confirmingAbsence(
                                () -> mine.leaseKeepAlive(id).thenApply(lease -> lease.ttl()),
                                ttl -> ttl <= 0),
                channel -> forward(caller, channel, request));
    }

    /**
     * Repeats a lookup that has found no lease, after a read barrier. A follower can acknowledge a
     * grant before the leader has applied it, and a client gives up a lease that is reported as
     * gone.
     */
    private <T> CompletableFuture<T> confirmingAbsence(
            Supplier<CompletableFuture<T>> lookup, Predicate<T> absent) {
        return lookup.get()
                .thenCompose(first ->
                        absent.test(first)
                                ? kv.barrier().thenCompose(applied -> lookup.get())
                                : CompletableFuture.completedFuture(first));
    }

    /**
     * Handles keep-alives one at a time: reads the next request after responding to the previous
     * one.
     */
    private final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
        private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;
        private final Context caller = Context.current();
        private boolean renewing;
        private boolean halfClosed;
        private boolean ended;

        KeepAliveStream(ServerCallStreamObserver<LeaseKeepAliveResponse> client) {
            this.client = client;
            client.disableAutoRequest();
            client.setOnCancelHandler(this::end);
            client.request(1);
        }

        private synchronized void end() {
            ended = true;
        }

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
            synchronized (this) {
                renewing = true;
            }
            long revision = kv.revision();
            long id = request.getID();
            renew(caller, id).whenComplete((ttl, failure) -> respond(id, revision, ttl, failure));
        }

        private synchronized void respond(long id, long revision, Long ttl, Throwable failure) {
            renewing = false;
            if (ended) {
                return;
            }
            if (failure != null) {
                ended = true;
                EtcdResponses.fail(client, failure);
                return;
            }
            client.onNext(
                    LeaseKeepAliveResponse.newBuilder()
                            .setHeader(headers.at(revision))
                            .setID(id)
                            .setTTL(ttl)
                            .build());
            if (halfClosed) {
                complete();
            } else {
                client.request(1);
            }
        }

        private void complete() {
            ended = true;
            client.onCompleted();
        }

        @Override
        public void onError(Throwable gone) {
            end();
        }

        @Override
        public synchronized void onCompleted() {
            halfClosed = true;
            if (!renewing && !ended) {
                complete();
            }
        }
    }

    private static CompletableFuture<LeaseTimeToLiveResponse> forward(
            Context caller, Channel channel, LeaseTimeToLiveRequest request) {
        FirstResponse<LeaseTimeToLiveResponse> answer = new FirstResponse<>();
        caller.run(() -> stub(channel).leaseTimeToLive(request, answer));
        return answer.future();
    }

    private static CompletableFuture<Long> forward(
            Context caller, Channel channel, LeaseKeepAliveRequest request) {
        FirstResponse<LeaseKeepAliveResponse> answer = new FirstResponse<>();
        caller.run(() -> {
            StreamObserver<LeaseKeepAliveRequest> requests = stub(channel).leaseKeepAlive(answer);
            requests.onNext(request);
            requests.onCompleted();
        });
        return answer.future().thenApply(LeaseKeepAliveResponse::getTTL);
    }

    private static LeaseGrpc.LeaseStub stub(Channel channel) {
        return LeaseGrpc.newStub(channel)
                .withDeadlineAfter(FORWARD_SECONDS_MAX, TimeUnit.SECONDS)
                .withInterceptors(ForwardedCallInterceptor.mark());
    }
}
