/**
 * The gRPC keyspace service.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.keyspace.KeyspaceCalls}.
 */
package org.pdtoolkit.pdapi.grpc.keyspace;
