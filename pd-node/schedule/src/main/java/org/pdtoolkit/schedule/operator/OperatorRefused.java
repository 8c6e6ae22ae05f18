package org.pdtoolkit.schedule.operator;

/** Thrown when the requested operator cannot be built. The message gives the reason. */
public final class OperatorRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean retryable;

    public OperatorRefused(String message) {
        this(message, false);
    }

    OperatorRefused(String message, boolean passing) {
        super(message, null, false, false);
        this.retryable = passing;
    }

    /** Returns whether the failure is temporary, so that a retry may succeed. */
    public boolean retryable() {
        return retryable;
    }
}
