package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.net.port.OpenCalls;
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
    private final OpenCalls streams = new OpenCalls();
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
        return streams.start(call, metadata, next);
    }

    /** Checks for a leader. Runs on the timer. */
    private void poll() {
        checksWithoutLeader = consensus.leaderId() == 0 ? checksWithoutLeader + 1 : 0;
        if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER_MAX) {
            streams.endAll(ErrorCatalogue.ETCD_NO_LEADER.status());
        }
    }

    @Override
    public void close() {
        checks.cancel(false);
    }
}
