package org.pdtoolkit.net.grpc;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvException;

/** Completes unary gRPC calls. Stateless and thread-safe. */
public final class UnaryResponses {
    private UnaryResponses() {}

    /**
     * Runs {@code call} and sends its result to the client, on the thread that completes the stage.
     *
     * @param call produces the response; may also fail by throwing
     * @param refuse closes the call with an error; receives the unwrapped cause
     */
    public static <A> void send(
            StreamObserver<A> client,
            Supplier<? extends CompletionStage<A>> call,
            Consumer<Throwable> refuse) {
        CompletionStage<A> result;
        try {
            result = call.get();
        } catch (RuntimeException e) {
            refuse.accept(e);
            return;
        }
        result.whenComplete(
                (response, failure) -> {
                    if (failure == null) {
                        reply(client, response);
                    } else {
                        refuse.accept(KvException.unwrapped(failure));
                    }
                });
    }

    /** Sends the response and completes the call. */
    public static <A> void reply(StreamObserver<A> client, A response) {
        client.onNext(response);
        client.onCompleted();
    }
}
