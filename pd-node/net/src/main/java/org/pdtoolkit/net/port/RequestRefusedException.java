package org.pdtoolkit.net.port;

/** A request that exceeds a limit of the client port. The message is meant for the client. */
final class RequestRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int httpStatus;

    private RequestRefusedException(int httpStatus, String message) {
        super(message, null, false, false);
        this.httpStatus = httpStatus;
    }

    /** Returns a permanent rejection: a retry would fail too. */
    static RequestRefusedException tooLarge(String reason) {
        return new RequestRefusedException(413, "request too large: " + reason);
    }

    /** Returns a temporary rejection: a retry may succeed. */
    static RequestRefusedException busy() {
        return new RequestRefusedException(
                429,
                "too many large requests in progress: their memory budget is used up; retry later");
    }

    int httpStatus() {
        return httpStatus;
    }
}
