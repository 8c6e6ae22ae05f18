package org.pdtoolkit.ctl.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A command failure with a message, a hint and an exit code.
 *
 * <p>The message is only for display. To act on a failure, use {@link #is}, {@link #hasStatus} or
 * {@link #transport}.
 *
 * <p>The exception has no stack trace, because users never see one. The cause is kept for {@code
 * --debug}.
 */
public final class CtlException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exit;
    private final String hint;
    private final transient List<RequestFailure> requests;
    private final Reason reason;

    /**
     * Creates a failure.
     *
     * @param message what failed and what was expected, without a final period
     * @param hint what to do next, or an empty string
     */
    public CtlException(ExitCode exit, String message, String hint, Throwable cause) {
        this(exit, message, hint, cause, List.of(), null);
    }

    public CtlException(ExitCode exit, String message, String hint) {
        this(exit, message, hint, null);
    }

    /**
     * Creates the failure of a request.
     *
     * @param requests the failure at each member that was tried, the most informative one first
     */
    CtlException(
            ExitCode exit,
            String message,
            String hint,
            Throwable cause,
            List<RequestFailure> requests,
            Reason reason) {
        super(message, cause, false, false);
        this.exit = exit;
        this.hint = hint;
        this.requests = requests;
        this.reason = reason;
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

    /** Returns the usage error for an argument that is not a valid {@code what}. */
    public static CtlException invalid(String text, String what, String expected, String example) {
        return usage(
                "'" + text + "' is not a valid " + what + "; expected " + expected,
                "for example: " + example);
    }

    public static CtlException failed(String message, String hint) {
        return failed(message, hint, null);
    }

    public static CtlException failed(String message, String hint, Throwable cause) {
        return new CtlException(ExitCode.FAILED, message, hint, cause);
    }

    public static CtlException refused(String message, String hint) {
        return new CtlException(ExitCode.REFUSED, message, hint);
    }

    public static CtlException notFound(String message, String hint) {
        return new CtlException(ExitCode.NOT_FOUND, message, hint);
    }

    public static CtlException cannotConnect(String message, String hint) {
        return new CtlException(ExitCode.CANNOT_CONNECT, message, hint);
    }

    /** Returns a copy with a more specific hint. */
    public CtlException withHint(String better) {
        return reworded(exit, getMessage(), better);
    }

    /** Returns a copy that is reported differently, but has the same causes. */
    public CtlException reworded(ExitCode newExit, String message, String newHint) {
        return new CtlException(newExit, message, newHint, getCause(), requests, reason);
    }

    /** Returns a copy with a reason that pdctl has detected itself. */
    public CtlException because(Reason detected) {
        return new CtlException(exit, getMessage(), hint, getCause(), requests, detected);
    }

    public ExitCode exit() {
        return exit;
    }

    /** Returns what the user should do next, or an empty string. */
    public String hint() {
        return hint;
    }

    /** Returns whether pdctl or any member that was tried gave this reason. */
    public boolean is(Reason wanted) {
        return reason == wanted
                || requests.stream()
                        .anyMatch(one -> ServerErrors.means(one.serverMessage(), wanted));
    }

    /** Returns whether a member returned an HTTP status from {@code first} to {@code last}. */
    public boolean hasStatus(int first, int last) {
        return requests.stream()
                .anyMatch(one -> one.httpStatus() >= first && one.httpStatus() <= last);
    }

    /** Returns whether a member returned this gRPC status. */
    public boolean hasStatus(GrpcStatus status) {
        return requests.stream().anyMatch(one -> one.grpcStatus() == status);
    }

    /** Returns whether the server lacks the endpoint or the requested object. */
    public boolean isMissing() {
        return exit == ExitCode.NOT_FOUND || hasStatus(404, 404);
    }

    /** Returns why no response arrived; empty if one did, or if no request failed. */
    public Optional<TransportFailure> transport() {
        return requests.stream().findFirst().map(RequestFailure::transport);
    }

    /** Returns pd-node's code for the error, such as {@code PD-1905}, or an empty string. */
    public String serverCode() {
        return requests.isEmpty() ? "" : requests.get(0).serverCode();
    }

    /** Returns the server's message for display, or the whole message if the server sent none. */
    public String serverMessage() {
        String said = requests.isEmpty() ? "" : requests.get(0).serverMessage();
        return said.isEmpty() ? getMessage() : Failures.quoted(said);
    }

    /** Returns the result of a request, or nothing if it is null or the failure is expected. */
    public static <T> Optional<T> tolerating(
            Predicate<CtlException> expected, Supplier<T> request) {
        try {
            return Optional.ofNullable(request.get());
        } catch (CtlException e) {
            if (expected.test(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public boolean isMissingRoute() {
        return is(Reason.MISSING_ROUTE);
    }
}
