package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Drainable;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Rejects oversized and malformed messages with grpc-go's errors. The interceptor sees messages as
 * byte streams, so it checks the size before parsing.
 *
 * <p>Runs on the event loops.
 */
final class MessageSizeInterceptor implements ServerInterceptor {
    /**
     * A marshaller that passes message streams through unchanged. gRPC's own pass-through
     * marshaller is avoided because it buffers the stream, which copies a whole response into one
     * array.
     */
    private static final MethodDescriptor.Marshaller<InputStream> AS_IS =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(InputStream message) {
                    return message;
                }

                @Override
                public InputStream parse(InputStream message) {
                    return message;
                }
            };

    private final int bytesMax;

    MessageSizeInterceptor(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the service with this interceptor in front of it. */
    ServerServiceDefinition before(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(
                ServerInterceptors.useMarshalledMessages(service, AS_IS), this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        return new Bounded<>(call, next.startCall(call, metadata));
    }

    private final class Bounded<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean refused;

        Bounded(ServerCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            int size = size((InputStream) message);
            if (size > bytesMax) {
                refuse(ErrorCatalogue.ETCD_MESSAGE_TOO_LARGE.status(size, bytesMax));
                return;
            }
            try {
                super.onMessage(unread(message));
            } catch (StatusRuntimeException malformed) {
                refuse(malformed.getStatus().withCause(null));
            }
        }

        /**
         * Forces an in-process message to be serialized. It would otherwise be passed as an object
         * and skip the parser's checks.
         */
        @SuppressWarnings("unchecked")
        private static <Q> Q unread(Q message) {
            return message instanceof Drainable
                    ? (Q) new BufferedInputStream((InputStream) message)
                    : message;
        }

        private void refuse(Status status) {
            refused = true;
            call.close(status, new Metadata());
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }

        /**
         * Returns the message size. The whole message is in memory, so {@code available()} is
         * exact.
         */
        private static int size(InputStream message) {
            try {
                return message.available();
            } catch (IOException e) {
                return 0;
            }
        }
    }
}
