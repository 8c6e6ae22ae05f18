/**
 * gRPC handlers for bootstrap, stores and store heartbeats. Start with {@link
 * org.pdtoolkit.pdapi.grpc.store.StoreCalls}.
 */
package org.pdtoolkit.pdapi.grpc.store;
