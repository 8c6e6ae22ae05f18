package org.pdtoolkit.ctl.client;

/**
 * How a request to one member failed.
 *
 * @param httpStatus 0 unless the member returned an HTTP error
 * @param grpcStatus {@code null} unless the member returned a gRPC status
 * @param transport {@code null} if the member responded
 * @param serverCode pd-node's code for the error, such as {@code PD-1905}, or an empty string
 * @param serverMessage the member's message, or an empty string
 */
public record RequestFailure(
        int httpStatus,
        GrpcStatus grpcStatus,
        TransportFailure transport,
        String serverCode,
        String serverMessage) {
    static RequestFailure of(TransportFailure transport) {
        return new RequestFailure(0, null, transport, "", "");
    }
}
