package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.grpc.UnaryEnd;

/** Ends calls of the Election and the Lock service. Thread: any; no state. */
final class LockCalls {
    private LockCalls() {}

    /** Answers with what comes of {@code call}. */
    static <T, A> void answer(
            StreamObserver<A> client, CompletableFuture<T> call, Function<T, A> response) {
        UnaryEnd.send(
                client,
                () -> call.thenApply(response),
                failure -> client.onError(status(failure).asRuntimeException()));
    }

    /** etcd's services are clients of its store, and pass on no more than the text of an error. */
    static Status status(Throwable failure) {
        if (KvException.unwrapped(failure) instanceof CancellationException) {
            return Status.CANCELLED;
        }
        Status status = EtcdErrors.status(failure);
        return status.getCode() == Status.Code.INTERNAL
                ? status
                : Status.UNKNOWN.withDescription(status.getDescription());
    }
}
