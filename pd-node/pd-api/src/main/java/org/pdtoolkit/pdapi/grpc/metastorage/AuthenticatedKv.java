package org.pdtoolkit.pdapi.grpc.metastorage;

import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.pdtoolkit.kv.ReplicatedKv;

/**
 * The KV store with etcd's authentication and quota applied, for the PD APIs that read and write
 * keys chosen by the client: MetaStorage and global config. As in PD, these writes are not
 * conditional on this member being the PD leader.
 *
 * @param kv the store; uses the identity of the current RPC's caller, so it must be called on the
 *     RPC's thread
 * @param authenticator identifies that caller; must intercept every RPC that uses {@code kv}
 */
public record AuthenticatedKv(ReplicatedKv kv, ServerInterceptor authenticator) {
    <Q, A> ServerCallHandler<Q, A> authenticated(ServerCallHandler<Q, A> handler) {
        return (call, metadata) -> authenticator.interceptCall(call, metadata, handler);
    }
}
