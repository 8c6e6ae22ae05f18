package org.pdtoolkit.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;

/**
 * Makes gRPC clients leave a damaged member while the others have a quorum (ADR 0031). etcd's
 * client keeps every member in its rotation that accepts a connection. Without that quorum the
 * member accepts them, so that its data can be saved.
 *
 * <p>Thread-safe and non-blocking.
 */
final class ClientEviction implements ServerInterceptor, AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(ClientEviction.class);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

    /** A quorum counts for this many election timeouts, which outlasts a change of leader. */
    private static final int QUORUM_ELECTIONS = 5;

    private final NodeContext node;
    private final NodePorts ports;
    private final long quorumNanos;
    private final MemberConnections others;
    private volatile boolean evicting;
    private long confirmedNanos;
    private boolean closed;

    ClientEviction(NodeContext node, NodePorts ports) {
        this.node = node;
        this.ports = ports;
        quorumNanos =
                QUORUM_ELECTIONS
                        * TimeUnit.MILLISECONDS.toNanos(
                                node.runtime().options().electionTimeoutMillis());
        others = node.members().connections("quorum check");
    }

    /** Starts to probe the other members. Call when the damage is found. */
    synchronized void start() {
        if (!closed) {
            probe();
            node.threads().every(PROBE_INTERVAL, this::probe);
        }
    }

    private synchronized void probe() {
        if (closed) {
            return;
        }
        if (evicting && System.nanoTime() - confirmedNanos > quorumNanos) {
            LOG.warn("the other members confirm no quorum; accepting gRPC clients for a snapshot");
            evicting = false;
            ports.refuseGrpc(false);
        }
        Consensus group = node.runtime().consensus();
        for (Member member : group.members()) {
            if (member.id() != group.memberId() && !member.learner()) {
                ClusterGrpc.newStub(others.to(member))
                        .withDeadlineAfter(quorumNanos, TimeUnit.NANOSECONDS)
                        .memberList(
                                MemberListRequest.newBuilder().setLinearizable(true).build(),
                                new Confirmation());
            }
        }
    }

    private synchronized void onQuorum() {
        confirmedNanos = System.nanoTime();
        if (!evicting && !closed) {
            LOG.warn("the other members have a quorum; this damaged member refuses gRPC clients");
            evicting = true;
            ports.refuseGrpc(true);
        }
    }

    /** Refuses the streams of the JSON gateway, such as watches, which would stay silent. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (evicting && !call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            call.close(
                    Status.UNAVAILABLE.withDescription(
                            "this member's storage is damaged; use another member"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        others.close();
    }

    private final class Confirmation implements StreamObserver<MemberListResponse> {
        @Override
        public void onNext(MemberListResponse list) {
            onQuorum();
        }

        @Override
        public void onError(Throwable failure) {
            // The last confirmation expires.
        }

        @Override
        public void onCompleted() {
            // The response has been handled.
        }
    }
}
