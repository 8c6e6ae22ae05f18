package org.pdtoolkit.net.port;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Reports a broken connection as UNAVAILABLE, as gRPC in Go does.
 *
 * <p>grpc-java reports UNKNOWN ("channel closed") if it is writing when the connection breaks.
 * Callers retry only after UNAVAILABLE, and etcd's clients give up a watch that ends with UNKNOWN.
 */
final class ConnectionErrorInterceptor implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(translate(status), trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private static Status translate(Status status) {
        // A status that the server sent has no cause.
        if (status.getCode() != Status.Code.UNKNOWN || status.getCause() == null) {
            return status;
        }
        return Status.UNAVAILABLE
                .withDescription(status.getDescription())
                .withCause(status.getCause());
    }
}
