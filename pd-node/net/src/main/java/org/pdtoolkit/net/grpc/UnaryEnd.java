package org.pdtoolkit.net.grpc;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvException;

/** The end of a unary call. Thread: any; no state. */
public final class UnaryEnd {
    private UnaryEnd() {}

    /**
     * Runs {@code call} and answers with what comes of it, on the thread that completes it.
     *
     * @param call may also fail by throwing
     * @param refuse ends the call with an error; it gets the cause itself, not what futures wrap
     *     around it
     */
    public static <A> void send(
            StreamObserver<A> client,
            Supplier<? extends CompletionStage<A>> call,
            Consumer<Throwable> refuse) {
        CompletionStage<A> answer;
        try {
            answer = call.get();
        } catch (RuntimeException e) {
            refuse.accept(e);
            return;
        }
        answer.whenComplete(
                (response, failure) -> {
                    if (failure == null) {
                        reply(client, response);
                    } else {
                        refuse.accept(KvException.unwrapped(failure));
                    }
                });
    }

    /** The only answer of a call. */
    public static <A> void reply(StreamObserver<A> client, A response) {
        client.onNext(response);
        client.onCompleted();
    }
}
