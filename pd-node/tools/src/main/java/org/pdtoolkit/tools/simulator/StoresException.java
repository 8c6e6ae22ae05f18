package org.pdtoolkit.tools.simulator;

/** The simulated stores cannot go on; the message says why and what to do. */
final class StoresException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StoresException(String message) {
        super(message, null, false, false);
    }
}
