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
import org.pdtoolkit.pdapi.access.RoleTable.Rule;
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
    private final CallAudit audit;

    public RoleInterceptor(Authorizer authorizer, CallAudit audit) {
        this.authorizer = authorizer;
        this.audit = audit;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        RolePolicy policy = authorizer.policy();
        Rule rule = RoleTable.ofRpc(call.getMethodDescriptor().getFullMethodName());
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
                        new CheckedCall<>(call, metadata, rule, identified.join(), policy.enabled())
                                .start(next));
    }

    /** A call whose caller has been identified. */
    private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Metadata metadata;
        private final Rule rule;
        private final Principal principal;
        private final boolean enforced;
        private final String method;
        private final AtomicBoolean recorded = new AtomicBoolean();

        /** The request as it is audited, or null if the call is not audited. */
        private volatile String body;

        /** The error in a PD response, which is sent with status OK. */
        private volatile Optional<String> responseError = Optional.empty();

        CheckedCall(
                ServerCall<Q, A> call,
                Metadata metadata,
                Rule rule,
                Principal principal,
                boolean enforced) {
            super(call);
            this.metadata = metadata;
            this.rule = rule;
            this.principal = principal;
            this.enforced = enforced;
            method = call.getMethodDescriptor().getFullMethodName();
            // An alarm request is audited only once it turns out to change an alarm.
            body = rule.audited() && !rule.roles().contains(Role.READER) ? "" : null;
        }

        ServerCall.Listener<Q> start(ServerCallHandler<Q, A> next) {
            if (denies(rule.roles(), method)) {
                return new ServerCall.Listener<>() {};
            }
            Context context =
                    enforced
                            ? Context.current()
                                    .withValue(VerifiedCaller.CURRENT, principal.caller())
                            : Context.current();
            return rule.audited() || rule.writesKeys()
                    ? new Inspector(Contexts.interceptCall(context, this, metadata, next))
                    : Contexts.interceptCall(context, delegate(), metadata, next);
        }

        /** Closes the call and returns true if the caller has none of the roles. */
        private boolean denies(Set<Role> needed, String action) {
            Optional<Status> denial = enforced ? principal.check(needed, action) : Optional.empty();
            if (denial.isPresent()) {
                recorded.set(true);
                audit.denied(principal.caller(), metadata, method, denial.get());
                super.close(denial.get(), new Metadata());
            }
            return denial.isPresent();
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
            record(responseError.map(Status.UNKNOWN::withDescription).orElse(status));
            super.close(status, trailers);
        }

        private void record(Status status) {
            if (body != null && recorded.compareAndSet(false, true)) {
                audit.finished(principal.caller(), metadata, method, body, status);
            }
        }

        /** Inspects the single request of a call before the service receives it. */
        private final class Inspector extends ForwardingServerCallListener<Q> {
            private ServerCall.Listener<Q> service;
            private boolean denied;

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
                boolean audited = body != null;
                if (rule.writesKeys() && request.mayWritePdKeys()) {
                    denied = denies(Set.of(Role.ADMIN), method + " on PD's keys under /pd/");
                    audited = true;
                } else if (request.mayChangeAlarms()) {
                    denied = denies(Set.of(Role.OPERATOR), method + " with a change of alarms");
                    audited = true;
                }
                if (denied) {
                    return;
                }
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
            public void onHalfClose() {
                if (!denied) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
                record(Status.CANCELLED.withDescription("the outcome is unknown"));
                super.onCancel();
            }
        }
    }
}
