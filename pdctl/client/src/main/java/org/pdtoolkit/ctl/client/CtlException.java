package org.pdtoolkit.ctl.client;

/**
 * A command failure with a message, a hint and an exit code.
 *
 * <p>The exception has no stack trace, because users never see one. The cause is kept for {@code
 * --debug}.
 */
public final class CtlException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exit;
    private final String hint;
    private final String serverCode;

    /**
     * Creates a failure.
     *
     * @param message what failed and what was expected, without a final period
     * @param hint what to do next, or an empty string
     */
    public CtlException(ExitCode exit, String message, String hint, Throwable cause) {
        this(exit, message, hint, cause, "");
    }

    /** Creates an exception for an error to which the server gave a code. */
    public CtlException(
            ExitCode exit, String message, String hint, Throwable cause, String serverCode) {
        super(message, cause, false, false);
        this.exit = exit;
        this.hint = hint;
        this.serverCode = serverCode;
    }

    public CtlException(ExitCode exit, String message, String hint) {
        this(exit, message, hint, null);
    }

    /**
     * Returns an exception that only carries an exit code, for an outcome that was already printed.
     */
    public static CtlException alreadyReported(ExitCode exit) {
        return new CtlException(exit, "", "");
    }

    /** Returns a usage error. */
    public static CtlException usage(String message, String hint) {
        return new CtlException(ExitCode.USAGE, message, hint);
    }

    /** Returns a copy with a more specific hint. */
    public CtlException withHint(String better) {
        return new CtlException(exit, getMessage(), better, getCause(), serverCode);
    }

    public ExitCode exit() {
        return exit;
    }

    /** Returns what the user should do next, or an empty string. */
    public String hint() {
        return hint;
    }

    /** Returns pd-node's code for the error, such as {@code PD-1905}, or an empty string. */
    public String serverCode() {
        return serverCode;
    }
}
