package org.pdtoolkit.etcdapi.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/**
 * On a learner, rejects all calls except Status, Snapshot and serializable ranges.
 *
 * <p>Runs on the event loops.
 */
final class LearnerInterceptor implements ServerInterceptor {
    private static final Set<String> ALLOWED =
            Set.of(
                    MaintenanceGrpc.getStatusMethod().getFullMethodName(),
                    MaintenanceGrpc.getSnapshotMethod().getFullMethodName());
    private static final String RANGE = KVGrpc.getRangeMethod().getFullMethodName();

    private final Consensus consensus;

    LearnerInterceptor(Consensus consensus) {
        this.consensus = consensus;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean catchingUp = consensus.isCatchingUp();
        if (!consensus.isLearner() || ALLOWED.contains(method)) {
            return next.startCall(call, metadata);
        }
        // A restarted learner may have been promoted meanwhile. Clients retry after UNAVAILABLE,
        // whereas the learner's error ends a watch for good.
        Status refusal =
                (catchingUp ? ErrorCatalogue.SERVER_NOT_STARTED : ErrorCatalogue.ETCD_LEARNER)
                        .status();
        if (!method.equals(RANGE)) {
            return EtcdErrors.refuse(call, refusal);
        }
        return new SerializableOnly<>(call, refusal, next.startCall(call, metadata));
    }

    private static final class SerializableOnly<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Status refusal;
        private boolean refused;

        SerializableOnly(ServerCall<Q, ?> call, Status refusal, ServerCall.Listener<Q> service) {
            super(service);
            this.refusal = refusal;
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (((RangeRequest) message).getSerializable()) {
                super.onMessage(message);
            } else {
                refused = true;
                call.close(refusal, new Metadata());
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
