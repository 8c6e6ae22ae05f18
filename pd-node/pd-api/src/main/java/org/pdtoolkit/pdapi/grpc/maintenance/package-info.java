/**
 * The RPC with which a store asks whether the cluster is being restored from a snapshot.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.maintenance.MarkerCalls}.
 */
package org.pdtoolkit.pdapi.grpc.maintenance;
