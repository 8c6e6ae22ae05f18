package org.pdtoolkit.tools.storage;

/** The command cannot do it; the message is for the operator: cause, expectation, next step. */
public final class OfflineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode code;

    public OfflineException(ExitCode code, String message) {
        super(message);
        this.code = code;
    }

    ExitCode code() {
        return code;
    }
}
