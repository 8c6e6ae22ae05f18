package org.pdtoolkit.pdapi.access;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.cluster.access.ServiceMiddlewareConfig.Section;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Rejects gRPC calls that exceed their configured rate limit or concurrency limit.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RateLimitInterceptor implements ServerInterceptor {
    private final RateLimiter guard;

    public RateLimitInterceptor(RateLimiter guard) {
        this.guard = guard;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(
            ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
        Runnable release =
                guard.tryAcquire(Section.GRPC, call.getMethodDescriptor().getBareMethodName());
        if (release == null) {
            call.close(ErrorCatalogue.RATE_LIMIT.namedStatus(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        AtomicBoolean inside = new AtomicBoolean(true);
        Runnable leave =
                () -> {
                    if (inside.compareAndSet(true, false)) {
                        release.run();
                    }
                };
        ServerCall.Listener<A> listener =
                next.startCall(
                        new SimpleForwardingServerCall<>(call) {
                            @Override
                            public void close(Status status, Metadata trailers) {
                                leave.run();
                                super.close(status, trailers);
                            }
                        },
                        headers);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                leave.run();
                super.onCancel();
            }
        };
    }
}
