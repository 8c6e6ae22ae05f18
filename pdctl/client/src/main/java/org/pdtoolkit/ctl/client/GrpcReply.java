package org.pdtoolkit.ctl.client;

/**
 * The outcome of a gRPC call.
 *
 * @param statusMessage the server's description of a status other than OK
 * @param message the response; {@code null} for a stream, and unless the status is OK
 */
public record GrpcReply(
        GrpcStatus status, String statusMessage, ErrorDetails error, ProtoMessage message) {}
