package org.pdtoolkit.net.port;

/**
 * Thrown if the client port cannot be opened. The message names the address or file and the cause.
 */
public final class PortException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public PortException(String message, Throwable cause) {
        super(message, cause);
    }
}
