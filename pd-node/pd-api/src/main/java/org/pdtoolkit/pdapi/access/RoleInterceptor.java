package org.pdtoolkit.pdapi.access;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.port.DelayedListener;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.VerifiedCaller;
import org.pdtoolkit.pdapi.access.Authorizer.Principal;
import org.pdtoolkit.pdapi.access.EndpointTable.Rule;
import org.pdtoolkit.pdapi.access.RequestRoles.Requirement;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;

/**
 * Checks the caller's roles when a gRPC call starts, and audits administrative calls. It is the
 * outermost interceptor of every service.
 *
 * <p>Timestamps and region heartbeats bypass gRPC only after their handler has started, so the
 * check covers them and adds no work per message.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RoleInterceptor implements ServerInterceptor {
    private static final String MEMBER_REMOVE =
            ClusterGrpc.getMemberRemoveMethod().getFullMethodName();

    private final Authorizer authorizer;
    private final RequestRoles requestRoles;
    private final CallAudit audit;

    public RoleInterceptor(Authorizer authorizer, RequestRoles requestRoles, CallAudit audit) {
        this.authorizer = authorizer;
        this.requestRoles = requestRoles;
        this.audit = audit;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        RolePolicy policy = authorizer.policy();
        Rule rule = EndpointTable.ofRpc(call.getMethodDescriptor().getFullMethodName());
        if (policy.enabled() ? rule.isPublic() : !rule.audited()) {
            return next.startCall(call, metadata);
        }
        CompletableFuture<Principal> identified =
                authorizer.identify(
                        policy, ForwardedChain.of(call, metadata), Credentials.of(metadata));
        return DelayedListener.after(
                identified,
                call,
                () ->
                        new CheckedCall<>(call, metadata, rule, identified.join(), policy)
                                .start(next));
    }

    /** A call whose caller has been identified. */
    private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Metadata metadata;
        private final Rule rule;
        private final Principal principal;
        private final RolePolicy policy;
        private final String method;
        private final AtomicBoolean recorded = new AtomicBoolean();

        /** The request as it is audited, or null if the call is not audited. */
        private volatile String body;

        /** The error in a PD response, which is sent with status OK. */
        private volatile Optional<String> responseError = Optional.empty();

        /** Set before the service is cancelled, so that its reaction cannot replace the denial. */
        private volatile boolean denied;

        CheckedCall(
                ServerCall<Q, A> call,
                Metadata metadata,
                Rule rule,
                Principal principal,
                RolePolicy policy) {
            super(call);
            this.metadata = metadata;
            this.rule = rule;
            this.principal = principal;
            this.policy = policy;
            method = call.getMethodDescriptor().getFullMethodName();
            // An alarm request is audited only once it turns out to change an alarm.
            body = rule.audited() && rule.effect() != EndpointTable.Effect.VARIES ? "" : null;
        }

        ServerCall.Listener<Q> start(ServerCallHandler<Q, A> next) {
            Optional<Status> denial = check(rule.roles(), method);
            if (denial.isPresent()) {
                deny(denial.get());
                return new ServerCall.Listener<>() {};
            }
            Context context =
                    policy.enabled()
                            ? Context.current()
                                    .withValue(VerifiedCaller.CURRENT, principal.caller())
                            : Context.current();
            return rule.audited() || rule.namesKeys()
                    ? new Inspector(Contexts.interceptCall(context, this, metadata, next))
                    : Contexts.interceptCall(context, delegate(), metadata, next);
        }

        private Optional<Status> check(Set<Role> needed, String action) {
            return policy.enabled() ? principal.check(needed, action) : Optional.empty();
        }

        private void deny(Status denial) {
            recorded.set(true);
            audit.denied(principal.caller(), metadata, method, denial);
            super.close(denial, new Metadata());
        }

        @Override
        public void sendMessage(A response) {
            if (body != null && response instanceof Message message) {
                responseError = RpcMessages.error(message);
            }
            super.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (denied) {
                return;
            }
            try {
                super.close(status, trailers);
            } finally {
                record(responseError.map(Status.UNKNOWN::withDescription).orElse(status));
            }
        }

        private void record(Status status) {
            if (body != null && recorded.compareAndSet(false, true)) {
                audit.finished(principal.caller(), metadata, method, body, status);
            }
        }

        /** Inspects each request of a call before the service receives it. */
        private final class Inspector extends ForwardingServerCallListener<Q> {
            private ServerCall.Listener<Q> service;

            Inspector(ServerCall.Listener<Q> service) {
                this.service = service;
            }

            @Override
            protected ServerCall.Listener<Q> delegate() {
                return service;
            }

            @Override
            public void onMessage(Q message) {
                if (denied) {
                    return;
                }
                RpcMessages.Request<Q> request = RpcMessages.read(getMethodDescriptor(), message);
                Optional<Requirement> extra =
                        requestRoles.ofRpc(rule, request, policy, principal.caller().certificate());
                Optional<Status> denial =
                        extra.flatMap(needs -> check(needs.roles(), method + needs.detail()));
                if (denial.isPresent()) {
                    denied = true;
                    // End the service's side first: a stream may have open watches that still send.
                    service.onCancel();
                    service = new ServerCall.Listener<>() {};
                    deny(denial.get());
                    return;
                }
                boolean audited = body != null || extra.filter(Requirement::audited).isPresent();
                body = audited ? request.redactedText() : null;
                if (method.equals(MEMBER_REMOVE)) {
                    // A member that removes itself cannot write a record afterwards.
                    ServerCall.Listener<Q> waiting = service;
                    service =
                            DelayedListener.after(
                                    audit.begun(principal.caller(), metadata, method, body),
                                    CheckedCall.this,
                                    () -> waiting);
                }
                service.onMessage(request.forService());
            }

            @Override
            public void onCancel() {
                record(Status.CANCELLED.withDescription("the outcome is unknown"));
                super.onCancel();
            }
        }
    }
}
