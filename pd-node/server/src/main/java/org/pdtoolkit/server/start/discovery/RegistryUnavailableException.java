package org.pdtoolkit.server.start.discovery;

/**
 * Thrown if a registry is unreachable or temporarily unavailable. The message gives a short reason.
 */
class RegistryUnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    RegistryUnavailableException(String message) {
        super(message);
    }

    RegistryUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
