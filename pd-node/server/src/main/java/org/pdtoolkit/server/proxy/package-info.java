/**
 * Proxy mode: a node that is not a member and forwards every request to one.
 *
 * <p>Start with {@link org.pdtoolkit.server.proxy.ProxyNode}. A proxy has no Raft log; its data
 * directory holds only the peer URLs from which it fetches the member list after a restart.
 * HTTP/1.1 requests and gRPC calls are forwarded without being parsed, except that a read-only
 * proxy uses {@link org.pdtoolkit.server.proxy.WriteDetector} to reject writes.
 */
package org.pdtoolkit.server.proxy;
