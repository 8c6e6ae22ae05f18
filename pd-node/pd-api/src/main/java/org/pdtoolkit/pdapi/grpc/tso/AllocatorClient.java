package org.pdtoolkit.pdapi.grpc.tso;

import io.grpc.stub.StreamObserver;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.pdpb.GetDCLocationInfoRequest;
import org.pdtoolkit.wire.pdpb.GetDCLocationInfoResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.SyncMaxTSRequest;
import org.pdtoolkit.wire.pdpb.SyncMaxTSResponse;

/**
 * Calls the Local TSO RPCs of other members, which {@link AllocatorCalls} serves. Thread-safe and
 * non-blocking.
 */
public final class AllocatorClient implements AllocatorPeers, AutoCloseable {
    /**
     * RPC timeout. Kept short, because clients are waiting and a healthy member responds within one
     * round trip.
     */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final MemberConnections channels;
    private final RequestHeader header;

    /**
     * @param memberId id of this member
     */
    public AllocatorClient(MemberConnections channels, long memberId) {
        this.channels = channels;
        this.header = RequestHeader.newBuilder().setSenderId(memberId).build();
    }

    @Override
    public CompletableFuture<SyncResult> syncMaxTimestamp(Member target, long timestamp) {
        SyncMaxTSRequest request =
                SyncMaxTSRequest.newBuilder()
                        .setHeader(header)
                        .setMaxTs(TimestampMessages.builder(timestamp))
                        .build();
        return ask(
                target,
                (member, answer) -> member.syncMaxTS(request, answer),
                SyncMaxTSResponse::getHeader,
                response ->
                        new SyncResult(
                                response.hasMaxLocalTs()
                                        ? OptionalLong.of(
                                                TimestampMessages.of(response.getMaxLocalTs()))
                                        : OptionalLong.empty(),
                                response.getSyncedDcsList()));
    }

    @Override
    public CompletableFuture<Registration> registerAllocator(Member leader, String datacentre) {
        GetDCLocationInfoRequest request =
                GetDCLocationInfoRequest.newBuilder()
                        .setHeader(header)
                        .setDcLocation(datacentre)
                        .build();
        return ask(
                leader,
                (member, answer) -> member.getDCLocationInfo(request, answer),
                GetDCLocationInfoResponse::getHeader,
                response -> {
                    if (response.getSuffix() <= 0) {
                        throw failure(
                                "the PD leader has not assigned a timestamp suffix to"
                                        + " this dc-location");
                    }
                    return new Registration(
                            response.getSuffix(), TimestampMessages.of(response.getMaxTs()));
                });
    }

    private <A, T> CompletableFuture<T> ask(
            Member target,
            BiConsumer<PDGrpc.PDStub, StreamObserver<A>> call,
            Function<A, ResponseHeader> headerOf,
            Function<A, T> result) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        PDGrpc.PDStub member =
                PDGrpc.newStub(channels.to(target))
                        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        call.accept(member, observer(target, answer));
        return answer.thenApply(response -> {
            if (headerOf.apply(response).hasError()) {
                throw failure(headerOf.apply(response).getError().getMessage());
            }
            return result.apply(response);
        });
    }

    private static <A> StreamObserver<A> observer(Member target, CompletableFuture<A> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable error) {
                answer.completeExceptionally(failure(target.name() + ": " + error.getMessage()));
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(
                        failure(target.name() + " closed the call without a response"));
            }
        };
    }

    private static PlacementException failure(String message) {
        return new PlacementException(PlacementError.STORE, message);
    }

    @Override
    public void close() {
        channels.close();
    }
}
