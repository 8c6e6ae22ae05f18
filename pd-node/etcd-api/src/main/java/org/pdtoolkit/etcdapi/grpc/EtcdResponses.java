package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.net.grpc.UnaryResponses;

/** Completes a unary call from a future, converting failures to etcd's statuses. */
final class EtcdResponses {
    private EtcdResponses() {}

    /**
     * Runs {@code call} and sends its result to the client, on the thread that completes the
     * future.
     *
     * @param call produces the result; may also fail by throwing
     */
    static <T, A> void send(
            StreamObserver<A> client,
            Supplier<CompletableFuture<T>> call,
            Function<T, A> response) {
        ignoreCancellation(client);
        UnaryResponses.send(
                client, () -> call.get().thenApply(response), failure -> fail(client, failure));
    }

    static void fail(StreamObserver<?> client, Throwable failure) {
        client.onError(EtcdErrors.status(failure).asRuntimeException());
    }

    /**
     * Sets a cancel handler. Without one, gRPC throws when a response is sent to a cancelled call.
     */
    private static void ignoreCancellation(StreamObserver<?> client) {
        if (client instanceof ServerCallStreamObserver<?> call) {
            call.setOnCancelHandler(() -> {});
        }
    }
}
