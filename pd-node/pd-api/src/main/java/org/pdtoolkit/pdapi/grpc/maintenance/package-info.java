/**
 * The RPC that reports a snapshot recovery to stores.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.maintenance.MarkerCalls}.
 */
package org.pdtoolkit.pdapi.grpc.maintenance;
