package org.pdtoolkit.etcdapi.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Implements etcd's require-leader option, the metadata {@code hasleader: true}. Without a leader
 * such calls are rejected immediately. Open streams are closed after three consecutive checks, one
 * election timeout apart, find no leader.
 *
 * <p>Runs on the event loops; the checks run on the timer.
 */
final class RequireLeaderInterceptor implements ServerInterceptor, AutoCloseable {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final int CHECKS_WITHOUT_LEADER_MAX = 3;

    private final Consensus consensus;
    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private final ScheduledFuture<?> checks;
    private int checksWithoutLeader;

    RequireLeaderInterceptor(
            Consensus consensus, Duration electionTimeout, ScheduledExecutorService timer) {
        this.consensus = consensus;
        long nanos = electionTimeout.toNanos();
        checks = timer.scheduleWithFixedDelay(this::poll, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!"true".equals(metadata.get(HAS_LEADER))) {
            return next.startCall(call, metadata);
        }
        if (consensus.leaderId() == 0) {
            return EtcdErrors.refuse(call, ErrorCatalogue.ETCD_NO_LEADER.status());
        }
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()
                && call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            return next.startCall(call, metadata);
        }
        EndableCall<Q, A> endable = new EndableCall<>(call);
        streams.add(endable);
        return new StreamListener<>(endable, next.startCall(endable, metadata));
    }

    /** Checks for a leader. Runs on the timer. */
    private void poll() {
        checksWithoutLeader = consensus.leaderId() == 0 ? checksWithoutLeader + 1 : 0;
        if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER_MAX) {
            streams.forEach(stream -> stream.end(ErrorCatalogue.ETCD_NO_LEADER.status()));
        }
    }

    @Override
    public void close() {
        checks.cancel(false);
    }

    /** A call that either the service or the timer may close. The first close wins. */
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

        /**
         * Returns whether the periodic leader check has closed the call because there is no leader.
         * Closing the call that way does not notify the service.
         */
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
                // The call was closed for lack of a leader. Report that to the service as a client
                // cancellation.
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
