/**
 * PD's gRPC services on the client port: {@code pdpb.PD}, {@code meta_storagepb.MetaStorage} and
 * the health service that clients poll.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.grpc.PdCallTable}, then look at {@link
 * org.pdtoolkit.server.pd.grpc.IdCalls}: a class for each noun adds its calls to the table, which
 * makes the checks that all have in common. All of it runs on the network loops and never blocks.
 *
 * <p>"Who serves" problems are gRPC statuses, "what you asked" problems are errors inside the
 * response header.
 */
package org.pdtoolkit.pdapi.grpc;
