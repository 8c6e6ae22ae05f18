package org.pdtoolkit.tools.storage;

/**
 * Thrown when an offline command fails. The message is shown to the user, and gives the cause and
 * the next step.
 */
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
