package org.pdtoolkit.net.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.wire.ErrorRow;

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
        result.whenComplete((response, failure) -> {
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

    /**
     * Sends a last response whose header reports an error. The call ends with the status OK, as
     * PD's clients expect, and with the error's code and hint in the trailers.
     */
    public static <A> void replyWithError(StreamObserver<A> client, A response, ErrorRow row) {
        client.onNext(response);
        // Unlike onCompleted, onError accepts a status. gRPC closes the call with it unchanged.
        client.onError(row.attachTo(Status.OK).asRuntimeException());
    }
}
