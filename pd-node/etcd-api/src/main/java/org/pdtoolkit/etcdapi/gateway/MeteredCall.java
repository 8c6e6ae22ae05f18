package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.pdtoolkit.net.port.ClientMemory;
import org.pdtoolkit.net.work.FailureLog;

/**
 * A call whose responses count against {@link ClientMemory#GATEWAY} until the listener has
 * converted them. Services read much faster than the gateway prints JSON.
 *
 * <p>The listener runs on the executor, one event at a time.
 */
final class MeteredCall<Q, A extends Message> extends SimpleForwardingClientCall<Q, A> {
    private final Executor executor;

    /** Whether the listener may keep the response until the call closes. */
    private final boolean unary;

    MeteredCall(Channel services, MethodDescriptor<Q, A> method, Executor executor) {
        super(services.newCall(method, CallOptions.DEFAULT.withExecutor(Runnable::run)));
        this.executor = executor;
        this.unary = method.getType().serverSendsOneMessage();
    }

    @Override
    public void start(ClientCall.Listener<A> listener, Metadata headers) {
        super.start(new Handoff(listener), headers);
    }

    /** Runs on the service's threads, one event at a time. */
    private final class Handoff extends ClientCall.Listener<A> {
        private final ClientCall.Listener<A> listener;
        private final ClientMemory.Reservation memory =
                ClientMemory.GATEWAY.account("json-gateway").reservation();
        private CompletableFuture<Void> lastEvent = CompletableFuture.completedFuture(null);

        /** The status with which this class has ended the call, or null. */
        private volatile Status failure;

        Handoff(ClientCall.Listener<A> listener) {
            this.listener = listener;
        }

        @Override
        public void onMessage(A response) {
            int size = response.getSerializedSize();
            if (failure != null) {
                return;
            }
            if (memory.add(size)) {
                enqueue(() -> {
                    listener.onMessage(response);
                    memory.add(unary ? 0 : -size);
                });
            } else {
                fail(ClientMemory.GATEWAY.refusal());
            }
        }

        @Override
        public void onReady() {
            enqueue(listener::onReady);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            enqueue(() -> {
                try {
                    listener.onClose(failure == null ? status : failure, trailers);
                } finally {
                    memory.close();
                }
            });
        }

        private void fail(Status status) {
            failure = status;
            cancel(status.getDescription(), null);
        }

        private void enqueue(Runnable event) {
            lastEvent = lastEvent.thenRunAsync(() -> runGuarded(event), executor);
        }

        private void runGuarded(Runnable event) {
            try {
                event.run();
            } catch (RuntimeException e) {
                FailureLog.record("http", e);
                fail(Status.INTERNAL.withDescription("internal error; see the server's log"));
            }
        }
    }
}
