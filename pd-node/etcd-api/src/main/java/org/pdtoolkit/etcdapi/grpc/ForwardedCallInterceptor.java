package org.pdtoolkit.etcdapi.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Ensures that a call is forwarded to the leader at most once. A member that is not the leader
 * rejects a forwarded call, and the sender looks up the leader again. The caller's credentials and
 * {@link ForwardedChain} are forwarded with the call.
 *
 * <p>Runs on the event loops.
 */
final class ForwardedCallInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> MARK =
            Metadata.Key.of("pd-for-leader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Incoming> CALLER = Context.key("etcd-caller");

    /** The call on whose behalf this member calls the leader. */
    private record Incoming(ServerCall<?, ?> call, Metadata metadata) {}

    private final Consensus consensus;

    ForwardedCallInterceptor(Consensus consensus) {
        this.consensus = consensus;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (metadata.containsKey(MARK) && consensus.leaderId() != consensus.memberId()) {
            return EtcdErrors.refuse(call, ErrorCatalogue.ETCD_NOT_LEADER.status());
        }
        Context context = Context.current().withValue(CALLER, new Incoming(call, metadata));
        return Contexts.interceptCall(context, call, metadata, next);
    }

    /**
     * Returns whether another member forwarded the call. If so, the TLS client certificate belongs
     * to that member and not to the original caller.
     */
    static boolean isForwarded(Metadata metadata) {
        return metadata.containsKey(MARK);
    }

    /** Returns whether another member forwarded the current call. */
    static boolean isForwarded() {
        Incoming caller = CALLER.get();
        return caller != null && isForwarded(caller.metadata());
    }

    /** Returns an interceptor that marks a call as forwarded and identifies the current caller. */
    static ClientInterceptor mark() {
        return Marking.INSTANCE;
    }

    private enum Marking implements ClientInterceptor {
        INSTANCE;

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            Incoming caller = CALLER.get();
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata metadata) {
                    metadata.put(MARK, "1");
                    if (caller != null) {
                        Credentials.copy(caller.metadata(), metadata);
                        ForwardedChain.of(caller.call(), caller.metadata()).writeTo(metadata);
                    }
                    super.start(listener, metadata);
                }
            };
        }
    }
}
