package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Context;
import org.pdtoolkit.kv.Identity;

/**
 * The caller's identity, which {@link AuthInterceptor} stores in the gRPC context. A task that
 * continues a call on another thread must carry the identity along, or it runs as anonymous.
 */
final class CallIdentity {
    private static final Context.Key<Identity> KEY = Context.key("etcd-identity");

    private CallIdentity() {}

    static Identity current() {
        return of(Context.current());
    }

    /** Returns the identity in a call's context, or anonymous if there is none. */
    static Identity of(Context call) {
        Identity identity = KEY.get(call);
        return identity == null ? Identity.ANONYMOUS : identity;
    }

    static Context with(Identity identity) {
        return Context.current().withValue(KEY, identity);
    }
}
