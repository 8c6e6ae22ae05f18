/**
 * The gRPC resource manager service.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.resource.ResourceManagerService}.
 */
package org.pdtoolkit.pdapi.grpc.resource;
