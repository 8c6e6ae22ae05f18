package org.pdtoolkit.net.port;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;

/**
 * Charges the calls that wait indefinitely to {@link ClientMemory#WATCHES}: the watches of all
 * services, lease keep-alive streams, and the waiters of locks and elections.
 *
 * <p>Thread-safe.
 */
public final class WaitingCalls implements ServerInterceptor {
    private static final Set<String> OTHER_METHODS =
            Set.of("LeaseKeepAlive", "Lock", "Campaign", "Observe");

    /** More than the port charges, so that these calls leave room for timestamps and heartbeats. */
    private static final int CALL_BYTES = 8 << 10;

    private static final Context.Key<ClientMemory.Reservation> RESERVATION =
            Context.key("watch-memory");

    /** Returns the current call's reservation, which is released when the call ends. */
    public static ClientMemory.Reservation reservation() {
        return RESERVATION.get();
    }

    /** Returns whether the calls of a method wait indefinitely. */
    public static boolean waits(MethodDescriptor<?, ?> method) {
        String name = method.getBareMethodName();
        return name.startsWith("Watch") || OTHER_METHODS.contains(name);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!waits(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        ClientMemory.Reservation memory = ClientAccounts.of(call).watches().reservation();
        if (!memory.add(CALL_BYTES)) {
            call.close(ClientMemory.WATCHES.refusal(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        // gRPC cancels the context however the call ends.
        Context.current().addListener(ended -> memory.close(), Runnable::run);
        ServerCall.Listener<Q> service =
                Contexts.interceptCall(
                        Context.current().withValue(RESERVATION, memory), call, headers, next);
        return call.getMethodDescriptor().getType().clientSendsOneMessage()
                ? new SingleRequest<>(service, call, memory)
                : service;
    }

    /** Charges the request, whose keys the service keeps until the call ends. */
    private static final class SingleRequest<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final ClientMemory.Reservation memory;
        private boolean refused;

        SingleRequest(
                ServerCall.Listener<Q> service,
                ServerCall<Q, ?> call,
                ClientMemory.Reservation memory) {
            super(service);
            this.call = call;
            this.memory = memory;
        }

        @Override
        public void onMessage(Q request) {
            if (refused) {
                return;
            }
            long size = ((MessageLite) request).getSerializedSize();
            refused = !memory.add(RequestBudget.BYTE_COST * size);
            if (refused) {
                call.close(ClientMemory.WATCHES.refusal(), new Metadata());
            } else {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }
    }
}
