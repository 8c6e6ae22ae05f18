package org.pdtoolkit.net.member;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.internal.DelayedClientCall;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Buffers a gRPC call until its channel is open, or until its deadline. Thread-safe. */
final class WaitingCall<Q, A> extends DelayedClientCall<Q, A> {
    private WaitingCall(CallOptions options) {
        // A blocking stub waits for a task on the executor that it has put into the options.
        super(
                "connection",
                options.getExecutor() == null ? Runnable::run : options.getExecutor(),
                GlobalEventExecutor.INSTANCE,
                options.getDeadline());
    }

    /** Returns a call on the channel, which fails with the future's status if there is none. */
    static <Q, A> ClientCall<Q, A> of(
            CompletableFuture<Channel> channel,
            MethodDescriptor<Q, A> method,
            CallOptions options) {
        WaitingCall<Q, A> call = new WaitingCall<>(options);
        Context context = Context.current();
        CompletableFuture<?> unused =
                channel.whenComplete((open, failure) ->
                        context.run(() ->
                                call.sendAs(
                                        failure == null
                                                ? open.newCall(method, options)
                                                : new FailedCall<>(
                                                        Status.fromThrowable(failure),
                                                        options.getExecutor()))));
        return call;
    }

    private void sendAs(ClientCall<Q, A> call) {
        Runnable buffered = setCall(call);
        if (buffered != null) {
            buffered.run();
        }
    }

    private static final class FailedCall<Q, A> extends ClientCall<Q, A> {
        private final Status status;
        private final Executor executor;

        FailedCall(Status status, Executor executor) {
            this.status = status;
            this.executor = executor == null ? Runnable::run : executor;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            executor.execute(() -> listener.onClose(status, new Metadata()));
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
    }
}
