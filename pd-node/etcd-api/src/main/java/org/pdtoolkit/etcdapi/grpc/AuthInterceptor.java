package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.Identity;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.auth.TokenService;
import org.pdtoolkit.net.port.DelayedListener;
import org.pdtoolkit.net.port.VerifiedCaller;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;

/**
 * Identifies the caller, and authorizes the cluster and maintenance calls that require root or any
 * authenticated user. The store checks all other permissions, using {@link CallIdentity}.
 *
 * <p>A token or password takes precedence over the certificate's common name. Source: etcd's {@code
 * server/auth/store.go}. Runs on the event loops.
 */
final class AuthInterceptor implements ServerInterceptor {
    private enum RequiredRole {
        USER,
        ROOT
    }

    private static final Map<String, RequiredRole> RULES =
            Map.of(
                    ClusterGrpc.getMemberListMethod().getFullMethodName(), RequiredRole.USER,
                    ClusterGrpc.getMemberAddMethod().getFullMethodName(), RequiredRole.ROOT,
                    ClusterGrpc.getMemberRemoveMethod().getFullMethodName(), RequiredRole.ROOT,
                    ClusterGrpc.getMemberUpdateMethod().getFullMethodName(), RequiredRole.ROOT,
                    ClusterGrpc.getMemberPromoteMethod().getFullMethodName(), RequiredRole.ROOT);

    private static final Map<String, RequiredRole> MAINTENANCE_RULES =
            Map.of(
                    MaintenanceGrpc.getStatusMethod().getFullMethodName(), RequiredRole.USER,
                    MaintenanceGrpc.getDefragmentMethod().getFullMethodName(), RequiredRole.ROOT,
                    MaintenanceGrpc.getSnapshotMethod().getFullMethodName(), RequiredRole.ROOT,
                    MaintenanceGrpc.getHashMethod().getFullMethodName(), RequiredRole.ROOT,
                    MaintenanceGrpc.getHashKVMethod().getFullMethodName(), RequiredRole.ROOT,
                    MaintenanceGrpc.getMoveLeaderMethod().getFullMethodName(), RequiredRole.ROOT,
                    MaintenanceGrpc.getDowngradeMethod().getFullMethodName(), RequiredRole.ROOT);

    /**
     * The header that marks a call from a JSON gateway. A gateway connects with the server's own
     * certificate, so the certificate of such a call must not be used as the user's identity.
     */
    static final Metadata.Key<String> GATEWAY = text("grpcgateway-accept");

    private final AuthControl auth;
    private final TokenService tokens;
    private final boolean certificateNames;

    /**
     * Creates the interceptor.
     *
     * @param certificateNames whether a client certificate's common name is used as the user name
     */
    AuthInterceptor(AuthControl auth, TokenService tokens, boolean certificateNames) {
        this.auth = auth;
        this.tokens = tokens;
        this.certificateNames = certificateNames;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String token = Credentials.of(metadata).orElse(null);
        Context context = CallIdentity.with(identity(call, metadata, token));
        if (token != null && auth.local().enabled()) {
            return DelayedListener.after(
                    tokens.awaitLoginApplied(token),
                    call,
                    () -> start(context, call, metadata, next));
        }
        return start(context, call, metadata, next);
    }

    private <Q, A> ServerCall.Listener<Q> start(
            Context context,
            ServerCall<Q, A> call,
            Metadata metadata,
            ServerCallHandler<Q, A> next) {
        try {
            context.run(() -> require(call.getMethodDescriptor().getFullMethodName()));
        } catch (KvException e) {
            return EtcdErrors.refuse(call, EtcdErrors.status(e));
        }
        return Contexts.interceptCall(context, call, metadata, next);
    }

    private void require(String method) {
        RequiredRole who = RULES.getOrDefault(method, MAINTENANCE_RULES.get(method));
        AuthView view = auth.local();
        if (who == null || !view.enabled()) {
            return;
        }
        Caller caller = CallIdentity.current().caller();
        switch (who) {
            case USER -> view.requireUser(caller);
            case ROOT -> view.requireRoot(caller);
        }
    }

    private Identity identity(ServerCall<?, ?> call, Metadata metadata, String token) {
        if (token != null) {
            return () -> tokens.authenticate(token);
        }
        if (!certificateNames || metadata.containsKey(GATEWAY)) {
            return Identity.ANONYMOUS;
        }
        // With roles on, the original caller of a forwarded call is known.
        VerifiedCaller verified = VerifiedCaller.CURRENT.get();
        if (verified != null) {
            return verified.certificate().isEmpty()
                    ? Identity.ANONYMOUS
                    : () -> new Caller(verified.certificate(), auth.local().revision());
        }
        if (!ForwardedCallInterceptor.isForwarded(metadata)) {
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            if (session != null) {
                return () -> new Caller(CommonName.ofPeer(session), auth.local().revision());
            }
        }
        return Identity.ANONYMOUS;
    }

    private static Metadata.Key<String> text(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
