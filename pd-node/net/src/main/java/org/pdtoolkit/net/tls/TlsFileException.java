package org.pdtoolkit.net.tls;

/** A file of certificates or keys cannot be used; the message names it and says why. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    TlsFileException(String message, Throwable cause) {
        super(message, cause);
    }

    TlsFileException(String message) {
        super(message);
    }
}
