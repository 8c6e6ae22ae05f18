package org.pdtoolkit.wire;

/**
 * A row of the catalogue on its way to the client. What gRPC and HTTP share throws it; either
 * answers in its own form.
 */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ErrorRow row;

    public Refusal(ErrorRow row, Object... arguments) {
        // No stack trace: refusals are ordinary answers.
        super(row.namedText(arguments), null, false, false);
        this.row = row;
    }

    public ErrorRow row() {
        return row;
    }
}
