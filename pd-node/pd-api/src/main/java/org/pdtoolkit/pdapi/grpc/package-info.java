/**
 * The shared parts of PD's gRPC services: handler registration, preconditions, error conversion and
 * forwarding to the leader. The handlers are in one subpackage per area, such as regions or stores.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.PdCallTable}, then read {@link
 * org.pdtoolkit.pdapi.grpc.member.IdCalls} as an example. Handlers run on the network event loops
 * and never block.
 *
 * <p>A node that cannot serve a call returns a gRPC status. An invalid request gets an error in the
 * response header.
 */
package org.pdtoolkit.pdapi.grpc;
