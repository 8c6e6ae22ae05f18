package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.wire.etcdserverpb.ResponseHeader;
import org.pdtoolkit.wire.v3lockpb.LockGrpc;
import org.pdtoolkit.wire.v3lockpb.LockRequest;
import org.pdtoolkit.wire.v3lockpb.LockResponse;
import org.pdtoolkit.wire.v3lockpb.UnlockRequest;
import org.pdtoolkit.wire.v3lockpb.UnlockResponse;

/**
 * Implements {@code v3lockpb.Lock}: a distributed mutex that is granted in arrival order.
 * Thread-safe.
 */
final class LockGrpcService extends LockGrpc.LockImplBase {
    /** The error for an expired lease, with the same message as in etcd's client library. */
    private static final Status SESSION_EXPIRED =
            Status.UNKNOWN.withDescription("mutex: session is expired");

    private final LockWaiter.Dependencies tools;
    private final ResponseHeaders headers;

    LockGrpcService(LockWaiter.Dependencies tools, ResponseHeaders headers) {
        this.tools = tools;
        this.headers = headers;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> client) {
        LockWaiter.Dependencies mine = tools.asCaller();
        LockWaiter entry = new LockWaiter(mine, KvRequests.bytes(request.getName()), null);
        ((ServerCallStreamObserver<LockResponse>) client).setOnCancelHandler(entry::cancel);
        LockCalls.respond(
                client,
                entry.enter(request.getLease()).thenCompose(held -> confirm(mine, held)),
                header -> header);
    }

    /**
     * Checks that the lock key still exists, because the lease may have expired during the wait.
     */
    private CompletableFuture<LockResponse> confirm(
            LockWaiter.Dependencies mine, LockWaiter.Held held) {
        return mine.kv()
                .range(Op.Range.of(held.key()))
                .thenApply(found -> {
                    if (found.first() == null
                            || found.first().createRevision() != held.createRevision()) {
                        throw SESSION_EXPIRED.asRuntimeException();
                    }
                    return LockResponse.newBuilder()
                            .setHeader(headers.at(found.revision()))
                            .setKey(KvResponses.bytes(held.key()))
                            .build();
                });
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
        ((ServerCallStreamObserver<UnlockResponse>) client).setOnCancelHandler(() -> {});
        LockCalls.respond(
                client,
                tools.kv().delete(Op.Delete.of(KvRequests.bytes(request.getKey()))),
                deleted -> {
                    ResponseHeader header = headers.at(deleted.revision());
                    return UnlockResponse.newBuilder().setHeader(header).build();
                });
    }
}
