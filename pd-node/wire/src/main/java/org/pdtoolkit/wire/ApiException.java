package org.pdtoolkit.wire;

/**
 * Carries an {@link ErrorRow} from the error catalogue to the client. Code shared by gRPC and HTTP
 * throws this exception, and each API converts it to its own response format.
 */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ErrorRow row;

    public ApiException(ErrorRow row, Object... arguments) {
        // No stack trace, because this is an expected outcome and not a bug.
        super(row.namedText(arguments), null, false, false);
        this.row = row;
    }

    public ErrorRow row() {
        return row;
    }
}
