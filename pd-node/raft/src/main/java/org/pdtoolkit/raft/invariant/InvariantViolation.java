package org.pdtoolkit.raft.invariant;

/**
 * Signals an impossible state, caused by a bug, corrupt storage or an unrecoverable protocol
 * violation by a peer. The node must not be used afterwards.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }

    public InvariantViolation(String message, Throwable cause) {
        super(message, cause);
    }
}
