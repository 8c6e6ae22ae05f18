package org.pdtoolkit.raft.confchange;

/** Signals that a change is invalid for the current configuration, which remains unchanged. */
public final class ConfChangeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfChangeException(String message) {
        super(message);
    }
}
