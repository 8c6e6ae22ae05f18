package org.pdtoolkit.wire;

import io.grpc.Status;
import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * How an {@link ErrorRow} is sent to a client over gRPC and HTTP.
 *
 * @param header error type in the response header; {@code OK} if the error is sent as a gRPC status
 * @param name PD's name for the error, such as {@code cluster:ErrNotBootstrapped}; may be empty
 * @param prefix prefix of every message with this form
 */
public record ErrorForm(Status.Code grpc, ErrorType header, int http, String name, String prefix) {
    static ErrorForm grpc(Status.Code code, int http) {
        return new ErrorForm(code, ErrorType.OK, http, "", "");
    }

    static ErrorForm header(ErrorType type, int http) {
        return new ErrorForm(Status.Code.UNKNOWN, type, http, "", "");
    }

    ErrorForm named(String newName) {
        return new ErrorForm(grpc, header, http, newName, prefix);
    }
}
