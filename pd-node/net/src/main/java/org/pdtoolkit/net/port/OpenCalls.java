package org.pdtoolkit.net.port;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A set of long-lived gRPC calls that an interceptor can end. Thread-safe. */
public final class OpenCalls {
    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();

    /** Starts a call, and keeps it in this set until it ends. */
    public <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        EndableCall<Q, A> endable = new EndableCall<>(call);
        ServerCall.Listener<Q> service = next.startCall(endable, headers);
        streams.add(endable);
        return new StreamListener<>(endable, service);
    }

    /** Ends all calls with a status. To their services, the clients have canceled them. */
    public void endAll(Status status) {
        streams.forEach(stream -> stream.end(status));
    }

    /** A call that either the service or {@link #endAll} may close. The first close wins. */
    private static final class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean closed;
        private volatile boolean ended;

        EndableCall(ServerCall<Q, A> call) {
            super(call);
        }

        void end(Status status) {
            ended = true;
            close(status, new Metadata());
        }

        /** Returns whether {@link #end} has closed the call, which does not notify the service. */
        boolean ended() {
            return ended;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    private final class StreamListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final EndableCall<Q, ?> call;

        StreamListener(EndableCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onComplete() {
            streams.remove(call);
            if (call.ended()) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }

        @Override
        public void onCancel() {
            streams.remove(call);
            super.onCancel();
        }
    }
}
