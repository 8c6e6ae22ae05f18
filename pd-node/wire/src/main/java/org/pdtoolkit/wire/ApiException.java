package org.pdtoolkit.wire;

/**
 * Carries a catalogue error to the client. Code shared by gRPC and HTTP throws it, and each adapter
 * converts it to its own response format.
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
