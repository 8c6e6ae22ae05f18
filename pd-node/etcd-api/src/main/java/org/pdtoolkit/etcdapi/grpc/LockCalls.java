package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.grpc.UnaryResponses;

/** Completes calls of the Election and Lock services. Stateless and thread-safe. */
final class LockCalls {
    private LockCalls() {}

    /** Sends the result of {@code call} to the client. */
    static <T, A> void respond(
            StreamObserver<A> client, CompletableFuture<T> call, Function<T, A> response) {
        UnaryResponses.send(
                client,
                () -> call.thenApply(response),
                failure -> client.onError(status(failure).asRuntimeException()));
    }

    /**
     * Converts a failure to a status that keeps the error message but has the code UNKNOWN. etcd
     * does the same, because it implements the Lock and Election services as clients of its own
     * store.
     */
    static Status status(Throwable failure) {
        if (KvException.unwrapped(failure) instanceof CancellationException) {
            return Status.CANCELLED;
        }
        Status status = EtcdErrors.status(failure);
        return status.getCode() == Status.Code.INTERNAL
                ? status
                : Status.UNKNOWN
                        .withDescription(status.getDescription())
                        .withCause(status.getCause());
    }
}
