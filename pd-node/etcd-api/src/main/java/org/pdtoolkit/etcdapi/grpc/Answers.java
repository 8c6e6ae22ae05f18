package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.net.grpc.UnaryEnd;

/** Turns what a future comes to into the end of a unary call. */
final class Answers {
    private Answers() {}

    /**
     * Runs {@code call} and answers with what comes of it, on the thread that completes it.
     *
     * @param call may also fail by throwing
     */
    static <T, A> void send(
            StreamObserver<A> client,
            Supplier<CompletableFuture<T>> call,
            Function<T, A> response) {
        ignoreCancellation(client);
        UnaryEnd.send(
                client, () -> call.get().thenApply(response), failure -> fail(client, failure));
    }

    static void fail(StreamObserver<?> client, Throwable failure) {
        client.onError(EtcdErrors.status(failure).asRuntimeException());
    }

    /** An answer to a client that has gone is dropped; without this it would throw. */
    private static void ignoreCancellation(StreamObserver<?> client) {
        if (client instanceof ServerCallStreamObserver<?> call) {
            call.setOnCancelHandler(() -> {});
        }
    }
}
