package org.pdtoolkit.member.start;

/**
 * Signals a failed start whose cause lies outside this node and may pass, such as a port in use or
 * a cluster that is not ready for a new member.
 */
public final class RetriableStartException extends NodeStartException {
    private static final long serialVersionUID = 1L;

    public RetriableStartException(String message) {
        super(message);
    }

    public RetriableStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
