package org.pdtoolkit.etcdapi.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.function.BooleanSupplier;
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

    private final BooleanSupplier learner;

    LearnerInterceptor(BooleanSupplier learner) {
        this.learner = learner;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!learner.getAsBoolean() || ALLOWED.contains(method)) {
            return next.startCall(call, metadata);
        }
        if (!method.equals(RANGE)) {
            return EtcdErrors.refuse(call, ErrorCatalogue.ETCD_LEARNER.status());
        }
        return new SerializableOnly<>(call, next.startCall(call, metadata));
    }

    private static final class SerializableOnly<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean refused;

        SerializableOnly(ServerCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (((RangeRequest) message).getSerializable()) {
                super.onMessage(message);
            } else {
                refused = true;
                call.close(ErrorCatalogue.ETCD_LEARNER.status(), new Metadata());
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
