package org.pdtoolkit.net.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.internal.DelayedClientCall;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Sends each call over the first of several channels to one member that can connect. A call waits
 * for the connection, so a URL that refuses this caller does not fail it. If no channel connects,
 * the call fails with the error of the first.
 *
 * <p>Thread-safe and non-blocking.
 */
final class FirstReadyChannel extends Channel {
    private final List<ManagedChannel> candidates;

    FirstReadyChannel(List<ManagedChannel> candidates) {
        this.candidates = candidates;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        for (ManagedChannel candidate : candidates) {
            if (candidate.getState(false) == ConnectivityState.READY) {
                return candidate.newCall(method, options);
            }
        }
        WaitingCall<Q, A> call = new WaitingCall<>(options);
        Context context = Context.current();
        connect(0, channel -> context.run(() -> call.sendAs(channel.newCall(method, options))));
        return call;
    }

    private void connect(int index, Consumer<Channel> chosen) {
        if (index == candidates.size()) {
            chosen.accept(candidates.get(0));
            return;
        }
        ManagedChannel candidate = candidates.get(index);
        ConnectivityState state = candidate.getState(true);
        switch (state) {
            case READY -> {
                // Stop the failed channels from reconnecting, which the member would log each time.
                candidates.subList(0, index).forEach(ManagedChannel::enterIdle);
                chosen.accept(candidate);
            }
            case TRANSIENT_FAILURE, SHUTDOWN -> connect(index + 1, chosen);
            case IDLE, CONNECTING ->
                    candidate.notifyWhenStateChanged(state, () -> connect(index, chosen));
        }
    }

    @Override
    public String authority() {
        return candidates.get(0).authority();
    }

    /** Buffers a call until its channel is chosen, or until its deadline. */
    private static final class WaitingCall<Q, A> extends DelayedClientCall<Q, A> {
        WaitingCall(CallOptions options) {
            super(
                    "connection",
                    executor(options),
                    GlobalEventExecutor.INSTANCE,
                    options.getDeadline());
        }

        /** A blocking stub waits for a task on the executor that it has put into the options. */
        private static Executor executor(CallOptions options) {
            return options.getExecutor() == null ? Runnable::run : options.getExecutor();
        }

        void sendAs(ClientCall<Q, A> call) {
            Runnable buffered = setCall(call);
            if (buffered != null) {
                buffered.run();
            }
        }
    }
}
