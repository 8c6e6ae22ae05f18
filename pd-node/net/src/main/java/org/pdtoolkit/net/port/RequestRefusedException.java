package org.pdtoolkit.net.port;

/** A request that exceeds a limit of the client port. The message is meant for the client. */
final class RequestRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int httpStatus;

    private RequestRefusedException(int httpStatus, String message) {
        super(message, null, false, false);
        this.httpStatus = httpStatus;
    }

    /** Returns the refusal of a request that would be refused again. */
    static RequestRefusedException tooLarge(String reason) {
        return new RequestRefusedException(413, "request too large: " + reason);
    }

    /** Returns the refusal of a request that may succeed later. */
    static RequestRefusedException busy() {
        return new RequestRefusedException(
                429, "too many large requests: their share of the heap is in use; retry later");
    }

    int httpStatus() {
        return httpStatus;
    }
}
