package org.pdtoolkit.ctl.client;

/** The gRPC status codes, each with the HTTP status that {@code google.rpc.Code} maps it to. */
public enum GrpcStatus {
    OK(0, 200),
    CANCELLED(1, 499),
    UNKNOWN(2, 500),
    INVALID_ARGUMENT(3, 400),
    DEADLINE_EXCEEDED(4, 504),
    NOT_FOUND(5, 404),
    ALREADY_EXISTS(6, 409),
    PERMISSION_DENIED(7, 403),
    RESOURCE_EXHAUSTED(8, 429),
    /**
     * Maps to HTTP 412 instead of the usual 400, so that pdctl uses its exit code for an unmet
     * precondition.
     */
    FAILED_PRECONDITION(9, 412),
    ABORTED(10, 409),
    OUT_OF_RANGE(11, 400),
    UNIMPLEMENTED(12, 501),
    INTERNAL(13, 500),
    UNAVAILABLE(14, 503),
    DATA_LOSS(15, 500),
    UNAUTHENTICATED(16, 401);

    private final int code;
    private final int httpStatus;

    GrpcStatus(int code, int httpStatus) {
        this.code = code;
        this.httpStatus = httpStatus;
    }

    /** Parses a {@code grpc-status} value. Returns {@link #UNKNOWN} if it is not a known code. */
    static GrpcStatus parse(String value) {
        for (GrpcStatus status : values()) {
            if (Integer.toString(status.code).equals(value)) {
                return status;
            }
        }
        return UNKNOWN;
    }

    /** Returns the equivalent HTTP status, so that both protocols share exit codes and hints. */
    int httpStatus() {
        return httpStatus;
    }
}
