/**
 * The client port, which serves gRPC and HTTP/1.1 on one address, with or without TLS. Start with
 * {@link org.pdtoolkit.net.port.ClientPort}. Only {@link org.pdtoolkit.net.port.PortNegotiator}
 * uses grpc-netty's internal interfaces.
 */
package org.pdtoolkit.net.port;
