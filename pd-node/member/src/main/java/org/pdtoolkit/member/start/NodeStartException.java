package org.pdtoolkit.member.start;

/**
 * Signals that the node cannot start. The message gives the operator the cause and the next step.
 */
public class NodeStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NodeStartException(String message) {
        super(message);
    }

    public NodeStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
