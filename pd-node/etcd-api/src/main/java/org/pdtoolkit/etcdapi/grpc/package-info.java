/**
 * etcd's gRPC services on the client port.
 *
 * <p>Start with {@link org.pdtoolkit.etcdapi.grpc.EtcdServices}, which assembles them. Each service
 * has one class; {@code *Requests} and {@code *Responses} convert between messages and the store's
 * types. The services depend on the API of {@code kv} and the error catalogue, never on the {@code
 * member} module that runs Raft.
 *
 * <p>Calls arrive on the event loops and must not block them. Responses are sent from the thread
 * that completes the future.
 */
package org.pdtoolkit.etcdapi.grpc;
