/**
 * The client port: one listening address that speaks gRPC and HTTP/1.1, in the clear or behind TLS.
 * The one use of grpc-netty's internal interfaces is {@link
 * org.pdtoolkit.server.port.PortNegotiator}. Start with {@link
 * org.pdtoolkit.server.port.ClientPort}.
 */
package org.pdtoolkit.net.port;
