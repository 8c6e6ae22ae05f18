package org.pdtoolkit.tools.simulator;

/** Thrown when the simulation cannot continue. The message is shown to the user. */
final class StoresException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StoresException(String message) {
        super(message, null, false, false);
    }
}
